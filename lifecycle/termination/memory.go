// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// memory is what has been done about each container that is being killed, so that a call that follows an error does not
// do it again. It may be lost: the host and the runtime know by themselves what is done, so a process that starts anew
// repeats no more than an event.
type memory struct {
	mu   sync.Mutex
	pods map[types.UID]map[string]*killing
}

// killing is the state of one container id. It is only read and changed through memory.
type killing struct {
	// begunAt is when it was first to be gone. announced says that the event Killing was recorded.
	begunAt   time.Time
	announced bool
	// own is the earliest deadline that the container was given by itself, zero for none.
	own time.Time
	// lostAt is when a call first could not reach the host, zero if the last one could. late says that own was moved for that.
	lostAt time.Time
	late   bool
	// refusedAt is when the runtime first refused to stop it, zero if it did not.
	refusedAt time.Time
	// hookDone says that the hook ended, in whatever way. hookWarned says that its failure was reported.
	hookDone   bool
	hookWarned bool
	// why is the reason for which the container alone is killed, "" if it goes with its pod.
	why KillReason
}

func newMemory() *memory { return &memory{pods: map[types.UID]map[string]*killing{}} }

// begin notes that the container is to be gone. It returns by when.
func (m *memory) begin(uid types.UID, id string, b budget, now time.Time) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]*killing{}
	}
	k, known := m.pods[uid][id]
	if !known {
		k = &killing{begunAt: now}
		m.pods[uid][id] = k
	}
	k.own = earlier(k.own, b.own)
	if left, lost := podrules.LostTime(k.own, k.lostAt, now); lost && !k.late {
		k.own, k.late = now.Add(left), true
	}
	k.lostAt = time.Time{}
	return earlier(k.own, b.pods)
}

// with lets do look at what is known of a container that is being killed, and change it. Of any other there is nothing.
func (m *memory) with(uid types.UID, id string, do func(k *killing)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if k := m.pods[uid][id]; k != nil {
		do(k)
	}
}

func (m *memory) begunAt(uid types.UID, id string) (at time.Time) {
	m.with(uid, id, func(k *killing) { at = k.begunAt })
	return at
}

// announce says whether it is still to be told that the container is killed, and notes that it was.
func (m *memory) announce(uid types.UID, id string) (due bool) {
	m.with(uid, id, func(k *killing) { due, k.announced = !k.announced, true })
	return due
}

// lost notes that the host could not be reached.
func (m *memory) lost(uid types.UID, id string, at time.Time) {
	m.with(uid, id, func(k *killing) {
		if k.lostAt.IsZero() {
			k.lostAt = at
		}
	})
}

// refused notes that the runtime refused to stop the container, and says whether it is time to do without the stop signal: the container
// has had its time, and it was no passing trouble.
func (m *memory) refused(uid types.UID, id string, at, deadline time.Time) (kill bool) {
	m.with(uid, id, func(k *killing) {
		if k.refusedAt.IsZero() {
			k.refusedAt = at
		}
		kill = !at.Before(deadline) && at.Sub(k.refusedAt) >= minStop
	})
	return kill
}

func (m *memory) setWhy(uid types.UID, id string, why KillReason) {
	m.with(uid, id, func(k *killing) { k.why = why })
}

func (m *memory) why(uid types.UID, id string) (why KillReason) {
	m.with(uid, id, func(k *killing) { why = k.why })
	return why
}

func (m *memory) hookDone(uid types.UID, id string) (done bool) {
	m.with(uid, id, func(k *killing) { done = k.hookDone })
	return done
}

func (m *memory) setHookDone(uid types.UID, id string) {
	m.with(uid, id, func(k *killing) { k.hookDone = true })
}

// warnHook says whether the hook's failure is still to be reported, and notes that it was.
func (m *memory) warnHook(uid types.UID, id string) (due bool) {
	m.with(uid, id, func(k *killing) { due, k.hookWarned = !k.hookWarned, true })
	return due
}

func (m *memory) forgetContainer(uid types.UID, id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods[uid], id)
	if len(m.pods[uid]) == 0 {
		delete(m.pods, uid)
	}
}

func (m *memory) forgetPod(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
