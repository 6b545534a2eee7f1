// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

const (
	// DefaultParallelStarts is the default number of new pods that start concurrently on a small host without latency. In measurements
	// with containerd, a higher limit made no pod of a burst ready sooner and delayed most of them.
	DefaultParallelStarts = 8
	// startsPerCPU keeps a larger host busy, because a start also waits for the disk and for the kernel's locks.
	startsPerCPU = 2
	// slotCPUTime is roughly the host's CPU time for the work of one slot, which also waits for one round trip.
	slotCPUTime = 50 * time.Millisecond
	// maxDefaultStarts bounds the default, which depends on values from the host.
	maxDefaultStarts = 128
	// slotTimeout is how long a start is guaranteed to hold its slot. A slower start continues without one, so a hung start
	// cannot block others. At most one slot expires per slotTimeout, so starts do not pile up on an overloaded host.
	slotTimeout = 15 * time.Second
)

// startLimiter limits how many new pods create a sandbox or start a container concurrently. Pods that already have a sandbox
// take priority, so the pods of a burst become ready one after another. Both queues are FIFO.
type startLimiter struct {
	clock clock.Clock
	size  func() int

	mu sync.Mutex
	// active maps each slot holder to the time its slot may expire. lastExpiry is when a slot last expired.
	active     map[*ticket]time.Time
	lastExpiry time.Time
	// inProgress and notStarted are the queues of waiting pods with and without a sandbox.
	inProgress, notStarted []*ticket
}

// ticket is a new pod's handle on the startLimiter. A nil ticket, used for pods that ran before, never waits.
type ticket struct {
	startLimiter *startLimiter
	// granted is closed when the ticket gets a slot.
	granted    chan struct{}
	inProgress bool
}

// defaultStarts returns the number of slots that keep a host's CPUs busy, including the slots whose messages are in transit.
func defaultStarts(cpus int, roundTrip time.Duration) int {
	cpus = min(max(cpus, 1), maxDefaultStarts)
	inTransit := int(time.Duration(cpus) * roundTrip / slotCPUTime)
	return min(max(DefaultParallelStarts, startsPerCPU*cpus)+inTransit, maxDefaultStarts)
}

// parallelStarts returns the current size of the start limiter.
func (o *Options) parallelStarts() int {
	if o.Settings.MaxParallelStarts > 0 {
		return o.Settings.MaxParallelStarts
	}
	var cpus int
	if facts := o.Facts(); facts != nil {
		cpus = facts.CPUs
	}
	return defaultStarts(cpus, o.RoundTrip())
}

func newStartLimiter(c clock.Clock, size func() int) *startLimiter {
	return &startLimiter{clock: c, size: size, active: map[*ticket]time.Time{}}
}

func (g *startLimiter) newTicket() *ticket { return &ticket{startLimiter: g} }

// acquire blocks until the pod gets a slot or ctx is done. After a successful call the caller must call release.
func (t *ticket) acquire(ctx context.Context) error {
	if t == nil {
		return nil
	}
	g := t.startLimiter
	granted := g.queue(t)
	for {
		expiry, stop := g.nextExpiry()
		select {
		case <-granted:
			stop()
			return nil
		case <-ctx.Done():
			stop()
			t.release()
			return ctx.Err()
		case <-expiry:
			g.admit()
		}
	}
}

// release frees the ticket's slot. It is safe to call without holding one.
func (t *ticket) release() {
	if t == nil {
		return
	}
	g := t.startLimiter
	g.mu.Lock()
	delete(g.active, t)
	isMe := func(other *ticket) bool { return other == t }
	g.inProgress, g.notStarted = slices.DeleteFunc(g.inProgress, isMe), slices.DeleteFunc(g.notStarted, isMe)
	g.mu.Unlock()
	g.admit()
}

// queue enqueues the ticket and returns a channel that is closed when it gets a slot.
func (g *startLimiter) queue(t *ticket) <-chan struct{} {
	g.mu.Lock()
	t.granted = make(chan struct{})
	granted := t.granted
	if t.inProgress {
		g.inProgress = append(g.inProgress, t)
	} else {
		g.notStarted = append(g.notStarted, t)
	}
	t.inProgress = true
	g.mu.Unlock()
	g.admit()
	return granted
}

// admit expires the oldest slot if it is due, and grants free slots to waiting tickets.
func (g *startLimiter) admit() {
	size := g.size()
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.clock.Now()
	if oldest, until := g.oldest(); oldest != nil && !now.Before(until) {
		delete(g.active, oldest)
		g.lastExpiry = now
	}
	for len(g.active) < size {
		var next *ticket
		switch {
		case len(g.inProgress) > 0:
			next, g.inProgress = g.inProgress[0], g.inProgress[1:]
		case len(g.notStarted) > 0:
			next, g.notStarted = g.notStarted[0], g.notStarted[1:]
		default:
			return
		}
		g.active[next] = now.Add(slotTimeout)
		close(next.granted)
	}
}

// nextExpiry returns a channel that fires when the next slot expires, and a function that stops its timer.
func (g *startLimiter) nextExpiry() (expiry <-chan time.Time, stop func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	oldest, until := g.oldest()
	if oldest == nil {
		return nil, func() {}
	}
	timer := g.clock.NewTimer(until.Sub(g.clock.Now()))
	return timer.C(), func() { timer.Stop() }
}

// oldest returns the slot holder that expires next (nil if there is none) and its expiry time.
func (g *startLimiter) oldest() (oldest *ticket, until time.Time) {
	for t, at := range g.active {
		if oldest == nil || at.Before(until) {
			oldest, until = t, at
		}
	}
	if soonest := g.lastExpiry.Add(slotTimeout); until.Before(soonest) {
		until = soonest
	}
	return oldest, until
}
