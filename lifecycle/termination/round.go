// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"sync"
	"time"

	"github.com/containerd/errdefs"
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

// stopInRound calls attempt, and retries after Unavailable until the round ends.
func (t *Terminator) stopInRound(ctx context.Context, v target) error {
	for {
		err := t.spend(ctx, v.budget, func() error { return t.attempt(ctx, v) })
		v.round.end()
		if !errdefs.IsUnavailable(err) || !t.awaitRetry(ctx, v.round) {
			return err
		}
		v.round.begin()
	}
}

// awaitRetry waits for retryInterval. It returns false if the round ends or ctx is done first.
func (t *Terminator) awaitRetry(ctx context.Context, r *round) bool {
	timer := t.opts.Clock.NewTimer(retryInterval)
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
