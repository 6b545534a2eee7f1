// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// killState is the progress of killing one container, so that a retry does not repeat steps. The host and the runtime keep the
// durable state, so a restart of the node process at most repeats an event.
type killState struct {
	// startedAt is the time of the first attempt. announced is set once the Killing event is recorded.
	startedAt time.Time
	announced bool
	budget    *budget
	// rejectedAt is when the runtime first rejected StopContainer, or zero.
	rejectedAt time.Time
	// hookDone is set once the preStop hook finished, with any outcome. hookWarned is set once its failure was reported.
	hookDone   bool
	hookWarned bool
	// why is the reason passed to KillContainer, or "" if the whole pod is being killed.
	why KillReason
}

// begin registers a kill attempt, and returns the container's budget. limit may be zero.
func (t *Terminator) begin(uid types.UID, id string, grace time.Duration, limit time.Time) (b *budget) {
	now := t.opts.Clock.Now()
	t.kills.Update(uid, id, func(k *killState) {
		if k.budget == nil {
			k.startedAt, k.budget = now, newBudget(grace, now)
		}
		b = k.budget
	})
	b.restrict(grace, limit, now)
	return b
}

// update changes the target's state and returns the previous one.
func (t *Terminator) update(v target, change func(*killState)) killState {
	return t.kills.Update(v.uid, v.container.ID, change)
}

// rejected records that the runtime rejected a graceful stop, and reports whether to kill the container without one: the deadline
// has passed and the error has persisted for minStop.
func (t *Terminator) rejected(v target, deadline time.Time) (kill bool) {
	now := t.opts.Clock.Now()
	t.update(v, func(k *killState) {
		if k.rejectedAt.IsZero() {
			k.rejectedAt = now
		}
		kill = !now.Before(deadline) && now.Sub(k.rejectedAt) >= minStop
	})
	return kill
}
