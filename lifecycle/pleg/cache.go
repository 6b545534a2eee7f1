// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// cache holds the latest status of each pod and lets readers wait for a newer one.
type cache struct {
	mu      sync.Mutex
	entries map[types.UID]*entry
	// pending marks pods with an inspection queued or in flight. A newer complete list does not make their status current.
	pending map[types.UID]bool
	// listed is the start time of the last complete list. A pod without an entry was absent at that time.
	listed  time.Time
	waiters map[types.UID]chan struct{}
}

type entry struct {
	status *cri.PodStatus // last good status, never nil
	err    error          // error of the last inspection
	seen   time.Time      // start of the latest observation, including failed and unchanged ones
	// absent is set if a single-pod list found nothing. The next complete list removes the entry.
	absent bool
}

func newCache() *cache {
	return &cache{
		entries: map[types.UID]*entry{},
		pending: map[types.UID]bool{},
		waiters: map[types.UID]chan struct{}{},
	}
}

func (c *cache) get(uid types.UID) (*cri.PodStatus, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readLocked(uid)
}

func (c *cache) readLocked(uid types.UID) (*cri.PodStatus, error) {
	if e := c.entries[uid]; e != nil {
		return e.status, e.err
	}
	return &cri.PodStatus{UID: uid, ObservedAt: c.listed}, nil
}

// newerThan is like get if the pod was observed after t. Otherwise it returns a channel that is closed when the caller should retry.
func (c *cache) newerThan(uid types.UID, t time.Time) (*cri.PodStatus, <-chan struct{}, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newerLocked(uid, t) {
		status, err := c.readLocked(uid)
		return status, nil, err
	}
	return nil, c.waiterLocked(uid), nil
}

// changed returns a channel that is closed when the pod's entry may have changed.
func (c *cache) changed(uid types.UID) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waiterLocked(uid)
}

func (c *cache) waiterLocked(uid types.UID) chan struct{} {
	changed := c.waiters[uid]
	if changed == nil {
		changed = make(chan struct{})
		c.waiters[uid] = changed
	}
	return changed
}

func (c *cache) newerLocked(uid types.UID, t time.Time) bool {
	if e := c.entries[uid]; e != nil {
		return e.seen.After(t)
	}
	return !c.pending[uid] && c.listed.After(t)
}

// begin marks the pod as pending.
func (c *cache) begin(uid types.UID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending[uid] = true
}

// end clears the pod's pending mark without storing a result.
func (c *cache) end(uid types.UID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, uid)
	c.notifyLocked(uid)
}

// set stores a good status. If the status has no IPs because the sandbox has stopped, it inherits the previous IPs: API clients
// expect a terminated pod to keep its address.
func (c *cache) set(status *cri.PodStatus) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.entries[status.UID]
	if before != nil && len(status.IPs) == 0 && !slices.ContainsFunc(status.Sandboxes, func(s cri.SandboxStatus) bool { return s.Ready }) {
		status.IPs = before.status.IPs
	}
	c.entries[status.UID] = &entry{status: status, seen: status.ObservedAt}
	delete(c.pending, status.UID)
	c.notifyLocked(status.UID)
}

// fail stores the error of an inspection that started at the given time, and keeps the last good status.
func (c *cache) fail(uid types.UID, at time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	status := &cri.PodStatus{UID: uid}
	if before := c.entries[uid]; before != nil {
		status = before.status
	}
	c.entries[uid] = &entry{status: status, err: err, seen: at}
	delete(c.pending, uid)
	c.notifyLocked(uid)
}

// confirm records that a list that started at the given time showed no change to the pod.
func (c *cache) confirm(uid types.UID, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, uid)
	if e := c.entries[uid]; e != nil && at.After(e.seen) {
		e.seen = at
	}
	c.notifyLocked(uid)
}

func (c *cache) remove(uid types.UID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.entries, uid)
	delete(c.pending, uid)
	c.notifyLocked(uid)
}

// absent records that a single-pod list that started at the given time found nothing.
func (c *cache) absent(uid types.UID, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries[uid] = &entry{status: &cri.PodStatus{UID: uid, ObservedAt: at}, seen: at, absent: true}
	delete(c.pending, uid)
	c.notifyLocked(uid)
}

// absentSince returns the start time of the latest list that lacked the pod, or zero if the pod is cached as present.
func (c *cache) absentSince(uid types.UID) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch e := c.entries[uid]; {
	case e == nil:
		return c.listed
	case e.absent:
		return e.seen
	default:
		return time.Time{}
	}
}

// complete records a processed full list: a pod that has no entry and is not pending was absent at the given time.
func (c *cache) complete(at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.listed = at
	maps.DeleteFunc(c.entries, func(_ types.UID, e *entry) bool { return e.absent && e.seen.Before(at) })
	for uid := range c.waiters {
		c.notifyLocked(uid)
	}
}

func (c *cache) notifyLocked(uid types.UID) {
	if changed := c.waiters[uid]; changed != nil {
		close(changed)
		delete(c.waiters, uid)
	}
}
