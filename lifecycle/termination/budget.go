// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"sync"
	"time"
)

// leaseTime is how long a budget keeps counting after this process has last renewed it.
const leaseTime = 2 * time.Second

// budget is what remains of one container's grace period. Time counts only under a lease, which is renewed while a step is in flight.
// If the lease expires, because the host was unreachable or this process was frozen, the deadline moves by the time since its start.
type budget struct {
	mu sync.Mutex
	// period is the shortest grace period so far. end is when the first period ends, and shortEnd when a later, shorter one does.
	period        time.Duration
	end, shortEnd time.Time
	// limit is a deadline that never moves later. Like shortEnd, it is zero if there is none.
	limit                time.Time
	leaseStart, leaseEnd time.Time
	// resumedAt is when the deadline last moved. No time before it may be refunded again.
	resumedAt time.Time
	// hookSentAt is the time of the first request for the preStop hook, and beforeHook what was then left of the first period.
	hookSentAt time.Time
	beforeHook time.Duration
}

func newBudget(period time.Duration, now time.Time) *budget {
	return &budget{period: period, end: now.Add(period), leaseStart: now, leaseEnd: now.Add(leaseTime)}
}

// restrict applies the grace period and the limit of a request. A shorter period counts from now, and a longer one has no effect.
func (b *budget) restrict(period time.Duration, limit, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewLocked(now)
	b.limit = earlier(b.limit, limit)
	if period < b.period {
		b.period = period
		b.shortEnd = earlier(b.shortEnd, now.Add(period))
	}
}

// deadline returns when the container must be killed, if no further time is lost.
func (b *budget) deadline(now time.Time) time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return earlier(earlier(b.end, b.shortEnd).Add(b.lost(now)), b.limit)
}

// lost returns the time by which the deadline moves at the next renewal.
func (b *budget) lost(now time.Time) time.Duration {
	if !now.After(b.leaseEnd) {
		return 0
	}
	return now.Sub(b.leaseStart)
}

// renew lets the time from now on count.
func (b *budget) renew(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewLocked(now)
}

func (b *budget) renewLocked(now time.Time) {
	if lost := b.lost(now); lost > 0 {
		b.end = b.end.Add(lost)
		if !b.shortEnd.IsZero() {
			b.shortEnd = b.shortEnd.Add(lost)
		}
		b.resumedAt = now
	}
	b.leaseStart = now
	b.leaseEnd = now.Add(leaseTime)
}

// suspend refunds the time from since to the next renewal, unless that comes within retryDelay.
func (b *budget) suspend(since, now time.Time, retryDelay time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewLocked(now)
	b.leaseStart = later(since, b.resumedAt)
	b.leaseEnd = now.Add(retryDelay)
	if retryDelay == 0 {
		b.leaseEnd = b.leaseStart
	}
}

// hookSent records a request for the preStop hook.
func (b *budget) hookSent(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewLocked(now)
	if b.hookSentAt.IsZero() {
		b.hookSentAt = now
		b.beforeHook = b.end.Sub(now)
	}
}

// hookRan charges the time for which the hook ran on the host, in place of the time that was counted since its first request. A hook
// runs on during an outage, and its request or result may have been delayed. What ran for an earlier node process is not charged.
func (b *budget) hookRan(duration time.Duration, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewLocked(now)
	charged := min(duration, now.Sub(b.hookSentAt))
	b.end = now.Add(b.beforeHook - charged)
	b.resumedAt = now
}
