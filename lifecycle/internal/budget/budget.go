// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package budget

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/semaphore"
)

// freeBytes is the part of each request that needs no reservation.
const freeBytes = 256 << 10

var errExhausted = errors.New("the node is busy sending the large requests of other pods, and will retry")

// Limit is the size limit of one request.
type Limit struct {
	Bytes int
	// Err is the error for a larger request. It states the limit and the remedy.
	Err error
}

// Meter returns a Meter for a request that belongs to no Budget.
func (l Limit) Meter() *Meter { return &Meter{limit: l} }

// Budget is the memory that concurrent requests share.
type Budget struct{ bytes *semaphore.Weighted }

// New returns a Budget whose size must be at least that of each Limit.
func New(bytes int64) *Budget { return &Budget{bytes: semaphore.NewWeighted(bytes)} }

// Build calls build, which must be idempotent, up to three times. After a success, the caller calls release once the request is dropped.
func (b *Budget) Build(ctx context.Context, limit Limit, build func(*Meter) error) (release func(), err error) {
	m := &Meter{limit: limit, budget: b}
	release, err = m.run(build)
	for attempt := 2; errors.Is(m.err, errExhausted); attempt++ {
		m = &Meter{limit: limit, budget: b, reserved: limit.Bytes, mayShrink: attempt == 2}
		if err := b.bytes.Acquire(ctx, int64(m.reserved)); err != nil {
			return nil, fmt.Errorf("waiting for the large requests of other pods: %w", err)
		}
		release, err = m.run(build)
	}
	return release, err
}

// TryBuild is like Build, but fails instead of waiting.
func (b *Budget) TryBuild(limit Limit, build func(*Meter) error) (release func(), err error) {
	m := &Meter{limit: limit, budget: b}
	return m.run(build)
}

// Meter counts the bytes of one request.
type Meter struct {
	limit          Limit
	budget         *Budget // may be nil
	used, reserved int
	// mayShrink is unset in a build's last attempt, which must not run out of its reservation.
	mayShrink bool
	err       error
}

// run calls build, and keeps only the reservation that its result needs.
func (m *Meter) run(build func(*Meter) error) (release func(), err error) {
	err = build(m)
	if err := cmp.Or(err, m.err); err != nil {
		m.releaseAbove(0)
		return nil, err
	}
	m.releaseAbove(max(m.used-freeBytes, 0))
	return func() { m.releaseAbove(0) }, nil
}

// Shrink returns the unused part of the reservation. A build calls it before steps that are slow and normally add little.
func (m *Meter) Shrink() {
	if m.mayShrink {
		m.releaseAbove(min(m.used, m.reserved))
	}
}

// Add counts n bytes. After an error, the caller must not allocate them, and all further calls fail.
func (m *Meter) Add(n int) error {
	if m.err != nil {
		return m.err
	}
	m.used += n
	missing := m.used - freeBytes - m.reserved
	switch {
	case m.used > m.limit.Bytes:
		m.err = m.limit.Err
	case missing <= 0 || m.budget == nil:
	case m.budget.bytes.TryAcquire(int64(missing)):
		m.reserved += missing
	default:
		m.err = errExhausted
	}
	return m.err
}

// Err returns the first error of Add.
func (m *Meter) Err() error { return m.err }

// Used returns the bytes that were counted.
func (m *Meter) Used() int { return m.used }

func (m *Meter) releaseAbove(keep int) {
	m.budget.bytes.Release(int64(m.reserved - keep))
	m.reserved = keep
}
