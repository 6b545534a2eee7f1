// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"testing"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// TestReleaseArrivesBeforeLaterData lets a lane send bulk data while the control frames wait for the main carrier. The receiver has no
// budget left, so it shrinks the window for the data that it consumes.
func TestReleaseArrivesBeforeLaterData(t *testing.T) {
	newEnd := func() (*Session, *Flow) {
		s := NewSession(nil, Options{Limits: StreamLimits, Metrics: NewMetrics(nil), Clock: clock.RealClock{}})
		return s, s.add(1, target(1, 1), true)
	}
	sender, sending := newEnd()
	receiver, receiving := newEnd()
	deliver := func(to *Session, frames []*networkpb.Frame) {
		t.Helper()
		if err := to.dispatch(&networkpb.Batch{Frames: frames}); err != nil {
			t.Fatal(err)
		}
	}
	receiving.resize(2 * initialWindow)
	deliver(sender, receiver.out.next(true, batchBytes))
	receiver.account.limits.Budget = 0

	sender.sweep()
	if err := sending.Send(make([]byte, chunkBytes)); err != nil {
		t.Fatal(err)
	}
	received := 0
	for _, urgent := range []bool{false, true} {
		deliver(receiver, sender.out.next(urgent, batchBytes))
		if receiving.buffered > 0 {
			data, _ := receiving.Receive()
			received += len(data)
		}
	}
	if received != chunkBytes || receiving.window != initialWindow {
		t.Errorf("the receiver got %d bytes and has a window of %d, want %d and %d", received, receiving.window, chunkBytes, initialWindow)
	}
}
