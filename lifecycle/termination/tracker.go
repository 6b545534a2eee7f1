// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// tracker holds the progress of each container kill, so that a retry does not repeat steps. The host and the runtime keep the
// durable state, so a restart of the node process at most repeats an event.
type tracker struct {
	mu   sync.Mutex
	pods map[types.UID]map[string]*killState
}

// killState is the progress of killing one container. tracker.mu guards it.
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

func newTracker() *tracker { return &tracker{pods: map[types.UID]map[string]*killState{}} }

// begin registers a kill attempt, and returns the container's budget. limit may be zero.
func (m *tracker) begin(uid types.UID, id string, grace time.Duration, limit, now time.Time) *budget {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]*killState{}
	}
	k, known := m.pods[uid][id]
	if !known {
		k = &killState{startedAt: now, budget: newBudget(grace, now)}
		m.pods[uid][id] = k
	}
	k.budget.restrict(grace, limit, now)
	return k.budget
}

// with calls do under the lock with the container's state. It does nothing if the container is not being killed.
func (m *tracker) with(uid types.UID, id string, do func(k *killState)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if k := m.pods[uid][id]; k != nil {
		do(k)
	}
}

func (m *tracker) startedAt(uid types.UID, id string) (at time.Time) {
	m.with(uid, id, func(k *killState) { at = k.startedAt })
	return at
}

// announce marks the Killing event as recorded, and reports whether it was not marked before.
func (m *tracker) announce(uid types.UID, id string) (due bool) {
	m.with(uid, id, func(k *killState) { due, k.announced = !k.announced, true })
	return due
}

// rejected records that the runtime rejected a graceful stop, and reports whether to kill the container without one: the deadline
// has passed and the error has persisted for minStop.
func (m *tracker) rejected(uid types.UID, id string, at, deadline time.Time) (kill bool) {
	m.with(uid, id, func(k *killState) {
		if k.rejectedAt.IsZero() {
			k.rejectedAt = at
		}
		kill = !at.Before(deadline) && at.Sub(k.rejectedAt) >= minStop
	})
	return kill
}

func (m *tracker) setWhy(uid types.UID, id string, why KillReason) {
	m.with(uid, id, func(k *killState) { k.why = why })
}

func (m *tracker) why(uid types.UID, id string) (why KillReason) {
	m.with(uid, id, func(k *killState) { why = k.why })
	return why
}

func (m *tracker) hookDone(uid types.UID, id string) (done bool) {
	m.with(uid, id, func(k *killState) { done = k.hookDone })
	return done
}

func (m *tracker) setHookDone(uid types.UID, id string) {
	m.with(uid, id, func(k *killState) { k.hookDone = true })
}

// warnHook marks the hook failure as reported, and reports whether it was not marked before.
func (m *tracker) warnHook(uid types.UID, id string) (due bool) {
	m.with(uid, id, func(k *killState) { due, k.hookWarned = !k.hookWarned, true })
	return due
}

func (m *tracker) forgetContainer(uid types.UID, id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods[uid], id)
	if len(m.pods[uid]) == 0 {
		delete(m.pods, uid)
	}
}

func (m *tracker) forgetPod(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
