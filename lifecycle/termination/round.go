// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"sync"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// retryInterval is the delay before a call that got no response is retried within the same round.
const retryInterval = time.Second

// round is one attempt to stop a pod's containers. A container whose request got no response is retried while others are still
// stopping, because waiting for them could use up its whole grace period.
type round struct {
	mu sync.Mutex
	// busy counts the containers with a host request in flight. Containers that wait for predecessors are not counted.
	busy int
	// idle is closed when busy drops to zero.
	idle chan struct{}
}

// newRound returns a round in which all containers start out busy.
func newRound(containers int) *round {
	return &round{busy: containers, idle: make(chan struct{})}
}

// begin marks a container as busy again.
func (r *round) begin() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.busy++; r.busy == 1 {
		r.idle = make(chan struct{})
	}
}

// end marks a container as no longer busy.
func (r *round) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.busy--; r.busy == 0 {
		close(r.idle)
	}
}

// ended returns a channel that is closed when no container is busy.
func (r *round) ended() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.idle
}

// stopInRound calls attempt, and retries after Unavailable until the round ends or the deadline passes. It then returns a
// podrules.LossError with the start of the outage, so that the caller can decide how much grace time remains.
func (t *Terminator) stopInRound(ctx context.Context, v target, deadline time.Time) error {
	var lost time.Time
	for {
		begun := t.clock.Now()
		err := t.attempt(ctx, v, deadline)
		v.round.end()
		if !errdefs.IsUnavailable(err) {
			return err
		}
		// Traffic from the host during this attempt means that a new outage began.
		if since := podrules.LostSince(begun, t.clock.Now(), t.lastSeen); lost.IsZero() || since.Sub(begun) >= retryInterval {
			lost = since
		}
		if !t.awaitRetry(ctx, v.round, deadline) {
			t.tracker.lost(v.uid, v.container.ID, lost)
			return &podrules.LossError{Since: lost, Err: err}
		}
		v.round.begin()
	}
}

// awaitRetry waits for retryInterval. It returns false if the round ends, ctx is done or the deadline would pass first.
func (t *Terminator) awaitRetry(ctx context.Context, r *round, deadline time.Time) bool {
	if t.clock.Now().Add(retryInterval).After(deadline) {
		return false
	}
	timer := t.clock.NewTimer(retryInterval)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-r.ended():
		return false
	case <-timer.C():
		return true
	}
}
