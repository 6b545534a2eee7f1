// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"testing"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

func TestExpiryLeavesANewConnectionOnTheSamePorts(t *testing.T) {
	var ended int
	d := NewEdge(EdgeOptions{Group: func(Connection) string { return "" }, Clock: clock.RealClock{}, Ended: func(Tracked) { ended++ }})
	session := tunnel.NewSession(nil, tunnel.Options{Limits: tunnel.PeerLimits, Metrics: tunnel.NewMetrics(nil), Clock: clock.RealClock{}})
	for want, reused := range []bool{true, false} {
		d.accept(tcp4, session, false).pinned = false
		d.table.now += unansweredTimeout
		expired := d.sweep()
		if reused {
			d.accept(tcp4, session, false)
		}
		for _, e := range expired {
			d.expire(e)
		}
		if len(expired) != 1 || ended != want {
			t.Errorf("reused: %t; %d entries have expired, and %d connections have ended, want 1 and %d", reused, len(expired), ended, want)
		}
	}
}

func TestSYNEndsTheEntryOfAnEarlierConnection(t *testing.T) {
	var passed int
	d := NewEdge(EdgeOptions{
		Group: func(Connection) string { return "" }, Clock: clock.RealClock{}, Pass: func(_, _ []byte) { passed++ },
		Existing: []Tracked{{Connection: tcp4, Frontend: tcp4.Destination}},
	})
	for want, flags := range []byte{tcpACK, tcpSYN, tcpACK} {
		d.fromDevice(make([]byte, offloadBytes), message(tcp4, flags, nil)[headerBytes:])
		if passed != want {
			t.Errorf("after packet %d, the flows have got %d packets, want %d", want, passed, want)
		}
	}
}
