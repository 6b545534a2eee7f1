// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import "time"

// Outage describes a link, runtime or facts request that has been failing for longer than its threshold.
type Outage struct {
	// Since is when the first failed request was sent, by the local clock.
	Since time.Time
	// Err is the error of the most recent request.
	Err error
}

// health tracks consecutive failures of one kind of request.
type health struct {
	threshold time.Duration
	failures  int
	since     time.Time
	err       error
	// down is set once at least two failures span the threshold, and cleared by the first success.
	down bool
}

// next returns the health after a request that was sent at sent and finished at now.
func (h health) next(sent, now time.Time, err error) health {
	if err == nil {
		return health{threshold: h.threshold}
	}
	if h.failures == 0 {
		h.since = sent
	}
	h.failures++
	h.err = err
	h.down = h.down || (h.failures >= 2 && now.Sub(h.since) >= h.threshold)
	return h
}

func (h health) failing() bool { return h.failures > 0 }

// outage returns the current outage, or nil while requests succeed or failures are still below the threshold.
func (h health) outage() *Outage {
	if !h.down {
		return nil
	}
	return &Outage{Since: h.since, Err: h.err}
}
