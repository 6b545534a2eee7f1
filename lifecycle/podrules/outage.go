// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import "time"

// LateGrace caps the grace period granted after a deadline expired while the host was unreachable. It allows for a short hook.
const LateGrace = 10 * time.Second

// LostTime returns the grace period that remains once the host is reachable again, because an outage does not count against a
// termination deadline. lostAt is the start of the outage, or zero for none. ok is false unless the deadline passed during it.
func LostTime(deadline, lostAt, now time.Time) (left time.Duration, ok bool) {
	if lostAt.IsZero() || !lostAt.Before(deadline) || now.Before(deadline) {
		return 0, false
	}
	return min(deadline.Sub(lostAt), LateGrace), true
}

// LostSince estimates when an outage began, given a call that started at begun and has just failed. A link can stall for a while
// before calls fail, so LostSince uses lastSeen, the time of the last traffic from the host. If lastSeen is nil, it returns now.
func LostSince(begun, now time.Time, lastSeen func() time.Time) time.Time {
	if lastSeen == nil {
		return now
	}
	last := lastSeen()
	switch {
	case last.Before(begun):
		return begun
	case last.After(now):
		return now
	default:
		return last
	}
}

// LossError wraps the error of an operation that failed because the host became unreachable. Since is the start of the outage.
type LossError struct {
	Since time.Time
	Err   error
}

// Error returns the message of the wrapped error.
func (e *LossError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e *LossError) Unwrap() error { return e.Err }
