// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// tracker holds hook progress in memory. The runtime and the host keep the durable state, so a restart at most repeats an event.
type tracker struct {
	mu   sync.Mutex
	pods map[types.UID]*podProgress
}

type podProgress struct {
	completed bool
	// hooks is keyed by the ID of the exited container.
	hooks map[string]progress
}

// progress is the state of one hook. tracker.mu guards it.
type progress struct {
	announced, done bool
	failures        int
}

func newTracker() *tracker { return &tracker{pods: map[types.UID]*podProgress{}} }

// pod returns the pod's entry, creating it if needed. The caller must hold m.mu.
func (m *tracker) pod(uid types.UID) *podProgress {
	p := m.pods[uid]
	if p == nil {
		p = &podProgress{hooks: map[string]progress{}}
		m.pods[uid] = p
	}
	return p
}

// update calls change under the lock with the hook's entry, creating it if needed. It returns the entry's previous value.
func (m *tracker) update(uid types.UID, id string, change func(*progress)) (before progress) {
	m.mu.Lock()
	defer m.mu.Unlock()
	hooks := m.pod(uid).hooks
	before = hooks[id]
	after := before
	change(&after)
	hooks[id] = after
	return before
}

func (m *tracker) complete(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pod(uid).completed = true
}

func (m *tracker) completed(uid types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.pods[uid]
	return p != nil && p.completed
}

// markDone marks the hook as finished, with any outcome, and reports whether it was not marked before.
func (m *tracker) markDone(uid types.UID, id string) (first bool) {
	return !m.update(uid, id, func(h *progress) { h.done = true }).done
}

func (m *tracker) isDone(uid types.UID, id string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pod(uid).hooks[id].done
}

// announce marks the hook's start event as recorded, and reports whether it was not marked before.
func (m *tracker) announce(uid types.UID, id string) (first bool) {
	return !m.update(uid, id, func(h *progress) { h.announced = true }).announced
}

// fail counts a failed attempt to start the hook and returns the total.
func (m *tracker) fail(uid types.UID, id string) int {
	return m.update(uid, id, func(h *progress) { h.failures++ }).failures + 1
}

func (m *tracker) forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
