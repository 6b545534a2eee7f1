// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"testing"
	"time"
)

func TestBudget(t *testing.T) {
	const s = time.Second
	at := func(d time.Duration) time.Time { return noon.Add(d) }
	// work renews the lease as a step in flight does.
	work := func(b *budget, from, to time.Duration) {
		for d := from; d <= to; d += s {
			b.renew(at(d))
		}
	}
	for name, tc := range map[string]struct {
		// history covers the first 100 s of a grace period of 120 s.
		history func(b *budget)
		left    time.Duration
	}{
		"a step in flight counts":   {func(b *budget) { work(b, 0, 100*s) }, 20 * s},
		"a frozen process does not": {func(b *budget) { work(b, 0, 10*s) }, 110 * s},
		"an outage counts until the host was last seen": {func(b *budget) {
			work(b, 0, 18*s)
			b.suspend(at(10*s), at(18*s), 0)
		}, 110 * s},
		"each outage is refunded": {func(b *budget) {
			b.suspend(at(s), at(s), 0)
			work(b, 50*s, 54*s)
			b.suspend(at(54*s), at(54*s), 0)
		}, 115 * s},
		"an outage during a freeze is refunded once": {func(b *budget) {
			work(b, 0, 10*s)
			b.suspend(at(10*s), at(60*s), 0)
		}, 110 * s},
		"the wait for a retry counts": {func(b *budget) {
			work(b, 0, 90*s)
			b.suspend(at(90*s), at(90*s), errorRetryDelay)
		}, 20 * s},
		"a hook runs on in an outage": {func(b *budget) {
			b.hookSent(noon)
			b.suspend(at(s), at(s), 0)
			b.hookRan(40*s, at(100*s))
		}, 80 * s},
		"a hook of an earlier process is not charged": {func(b *budget) {
			b.hookSent(at(100 * s))
			b.hookRan(time.Hour, at(100*s))
		}, 120 * s},
		"a shorter period counts from its first call": {func(b *budget) {
			b.hookSent(noon)
			work(b, 0, 95*s)
			b.restrict(8*s, time.Time{}, at(95*s))
			work(b, 95*s, 100*s)
			b.restrict(8*s, time.Time{}, at(100*s))
			b.hookRan(s, at(100*s))
		}, 3 * s},
		"a shorter period adds no time": {func(b *budget) {
			work(b, 0, 100*s)
			b.restrict(60*s, time.Time{}, at(100*s))
		}, 20 * s},
		"a limit does not move": {func(b *budget) { b.restrict(120*s, at(105*s), noon) }, 5 * s},
	} {
		b := newBudget(120*s, noon)
		tc.history(b)
		now := at(100 * s)
		if left := b.deadline(now).Sub(now); left != tc.left {
			t.Errorf("%s: %s are left, want %s", name, left, tc.left)
		}
	}
}
