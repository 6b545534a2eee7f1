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
const freeBytes = 32 << 10

var errExhausted = errors.New("other pods' requests have exhausted the budget")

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

// Build calls build, which must be idempotent, once or twice. After a success, the caller calls release when it has dropped the request.
func (b *Budget) Build(ctx context.Context, limit Limit, build func(*Meter) error) (release func(), err error) {
	m := &Meter{limit: limit, budget: b}
	err = build(m)
	if errors.Is(m.err, errExhausted) {
		m.releaseAbove(0)
		m = &Meter{limit: limit, budget: b, reserved: limit.Bytes}
		if err := b.bytes.Acquire(ctx, int64(m.reserved)); err != nil {
			return nil, fmt.Errorf("waiting for the large requests of other pods: %w", err)
		}
		err = build(m)
	}
	if err := cmp.Or(err, m.err); err != nil {
		m.releaseAbove(0)
		return nil, err
	}
	m.releaseAbove(max(m.used-freeBytes, 0))
	return func() { m.releaseAbove(0) }, nil
}

// Meter counts the bytes of one request.
type Meter struct {
	limit          Limit
	budget         *Budget // may be nil
	used, reserved int
	err            error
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
