// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"testing"
	"time"
)

func TestLineOfASteadyConnectionDoesNotChange(t *testing.T) {
	var m lineMeter
	first := m.add(sample{roundTrip: 50 * time.Millisecond, minimum: 40 * time.Millisecond, segments: 10})
	for i := range uint32(500) {
		jitter := time.Duration(i%10) * time.Millisecond
		if got := m.add(sample{roundTrip: 45*time.Millisecond + jitter, minimum: 40 * time.Millisecond, segments: 11 + i}); got != first {
			t.Fatalf("sample %d has changed the line from %+v to %+v", i, first, got)
		}
	}
}

func TestLineKeepsItsMinimumAndForgetsOldLosses(t *testing.T) {
	var m lineMeter
	m.add(sample{roundTrip: 20 * time.Millisecond, minimum: 20 * time.Millisecond, segments: 1000})
	m.add(sample{roundTrip: 20 * time.Millisecond, minimum: 20 * time.Millisecond, segments: 1100})
	slow := sample{roundTrip: 800 * time.Millisecond, minimum: 600 * time.Millisecond, segments: 1200, retransmissions: 10}
	want := Line{RoundTrip: slow.roundTrip, RecentMinimum: slow.minimum, Minimum: 20 * time.Millisecond, Retransmissions: 10, LossPercent: 10}
	if got := m.add(slow); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	slow.segments += lossWindow
	want.LossPercent = 0
	if got := m.add(slow); got != want {
		t.Errorf("after a window without a loss, got %+v, want %+v", got, want)
	}
}
