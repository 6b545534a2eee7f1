// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"sync"
	"time"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// Run writes statuses until ctx is done, and then waits for in-flight Sink calls.
func (m *Manager) Run(ctx context.Context) {
	var calls sync.WaitGroup
	defer calls.Wait()
	slots := make(chan struct{}, parallel)
	resync := m.opts.Clock.NewTicker(resyncPeriod)
	defer resync.Stop()
	timer := m.opts.Clock.NewTimer(resyncPeriod)
	defer timer.Stop()
	for {
		for e := m.next(slots); e != nil; e = m.next(slots) {
			calls.Go(func() {
				m.sync(ctx, e)
				<-slots
				wakeup.Send(m.wake)
			})
		}
		timer.Reset(m.untilDue())
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		case <-timer.C():
			m.enqueueDue()
		case <-resync.C():
			m.enqueueDiffering()
		}
	}
}

// next dequeues a pod and takes a slot for it. It returns nil if the queue is empty or no slot is free.
func (m *Manager) next(slots chan struct{}) *entry {
	m.mu.Lock()
	defer m.mu.Unlock()
	for len(m.ready) > 0 {
		e := m.pods[m.ready[0]]
		if e == nil || !e.queued {
			m.ready = m.ready[1:]
			continue
		}
		select {
		case slots <- struct{}{}:
		default:
			return nil
		}
		m.ready = m.ready[1:]
		e.queued, e.syncing, e.again = false, true, false
		e.due = time.Time{}
		return e
	}
	return nil
}

// enqueue queues a sync of the pod: immediately, after the sync in flight, or after the current backoff.
func (m *Manager) enqueue(e *entry) {
	switch {
	case e.gone || e.queued:
	case e.syncing:
		e.again = true
	case e.failures > 0 && !e.due.IsZero():
	default:
		e.queued, e.due = true, time.Time{}
		m.ready = append(m.ready, e.uid)
		wakeup.Send(m.wake)
	}
}

// schedule schedules a sync of the pod after a delay, unless an earlier one is pending.
func (m *Manager) schedule(e *entry, after time.Duration) {
	at := m.opts.Clock.Now().Add(after)
	if e.queued || !e.due.IsZero() && e.due.Before(at) {
		return
	}
	e.due = at
}

// untilDue returns the time until the next scheduled sync, at most resyncPeriod.
func (m *Manager) untilDue() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	delay := resyncPeriod
	now := m.opts.Clock.Now()
	for _, e := range m.pods {
		if !e.due.IsZero() {
			delay = min(delay, max(e.due.Sub(now), 0))
		}
	}
	return delay
}

// enqueueDue enqueues the pods whose scheduled sync is due.
func (m *Manager) enqueueDue() {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.opts.Clock.Now()
	for _, e := range m.pods {
		if !e.due.IsZero() && !e.due.After(now) {
			e.due = time.Time{}
			m.enqueue(e)
		}
	}
}

// enqueueDiffering is the periodic resync. It enqueues every pod whose API status is outdated or whose object may be deleted.
func (m *Manager) enqueueDiffering() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.pods {
		if e.version > e.sent || e.withheld || e.mayDelete() || e.differs() {
			m.enqueue(e)
		}
	}
}
