// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"net"
	"sync"
	"time"
)

const (
	// lossWindow is the least number of segments from which the loss is computed.
	lossWindow = 100
	// A reported duration changes only by more than a quarter, and by more than minChange.
	minChange = 10 * time.Millisecond
)

// Line is what the kernel has measured on a TCP connection. The values of a steady connection do not change between two calls of LineOf,
// so that an idle link need not carry them.
type Line struct {
	// RoundTrip is smoothed. RecentMinimum covers five minutes, and Minimum all calls of LineOf.
	RoundTrip, RecentMinimum, Minimum time.Duration
	// Retransmissions counts segments. LossPercent is their share of the recent ones.
	Retransmissions, LossPercent uint32
}

// sample is the kernel's state of a connection.
type sample struct {
	roundTrip, minimum        time.Duration
	segments, retransmissions uint32
}

// lineMeter derives a Line from a connection's samples.
type lineMeter struct {
	mu   sync.Mutex
	line Line
	// The loss is counted since windowStart, which nextStart replaces after a further lossWindow.
	windowStart, nextStart sample
}

// LineOf returns the Line of the connection whose LocalAddr returned local, or nil unless that runs over an open socket from Expose.
func LineOf(local net.Addr) *Line {
	exposed, ok := local.(socketAddr)
	if !ok {
		return nil
	}
	s := exposed.conn.sample()
	if s.roundTrip == 0 {
		return nil
	}
	return new(exposed.conn.meter.add(s))
}

func (m *lineMeter) add(s sample) Line {
	m.mu.Lock()
	defer m.mu.Unlock()
	l := &m.line
	l.RoundTrip = steady(l.RoundTrip, s.roundTrip)
	l.RecentMinimum = steady(l.RecentMinimum, s.minimum)
	if l.Minimum == 0 || l.RecentMinimum < l.Minimum {
		l.Minimum = l.RecentMinimum
	}
	if s.segments-m.nextStart.segments >= lossWindow {
		m.windowStart, m.nextStart = m.nextStart, s
	}
	l.Retransmissions = s.retransmissions
	l.LossPercent = 100 * (s.retransmissions - m.windowStart.retransmissions) / max(s.segments-m.windowStart.segments, lossWindow)
	return *l
}

func steady(reported, measured time.Duration) time.Duration {
	if reported != 0 && (measured-reported).Abs() <= max(reported/4, minChange) {
		return reported
	}
	return measured
}
