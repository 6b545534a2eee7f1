// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

const (
	// defaultSoakTime is how long the canary host must be healthy before others are upgraded, unless annotationSoakTime is set.
	defaultSoakTime = 5 * time.Minute
	// monitorTime is how long the node monitors an upgraded host after the soak time. A host that goes missing in this period still delays
	// the rollout.
	monitorTime = time.Hour
	// suspectMargin keeps an upgraded host that is connected but not ready from counting as missing: its upgrade lock changes from the phase
	// unhealthy to suspect this long before it would expire.
	suspectMargin = 30 * time.Second
)

// healthTimer measures how long one host process has been healthy. The time during which its link is down neither counts nor resets the
// timer, so that a host on an unreliable link can be a rollout's canary.
type healthTimer struct {
	process string
	total   time.Duration
	// last is the time of the latest health check if the host passed it, and zero otherwise.
	last time.Time
}

// observe records a health check of a connected host. The timer resets if the host is not ready or its process has restarted.
func (h *healthTimer) observe(process string, ready bool, now time.Time) {
	if process != h.process {
		*h = healthTimer{process: process}
	}
	if !ready {
		h.total, h.last = 0, time.Time{}
		return
	}
	if !h.last.IsZero() {
		h.total += now.Sub(h.last)
	}
	h.last = now
}

// pause stops the timer, without resetting it, while the host is not connected.
func (h *healthTimer) pause() { h.last = time.Time{} }

// monitoredLock returns the upgrade lock that reflects the health of a host that has installed the new binary. It returns the zero value,
// which releases the lock, when the monitoring is over.
func monitoredLock(o observation) upgradeLock {
	lock := o.lock
	switch {
	case !o.healthy:
		return unhealthyLock(o)
	case lock.Phase == healthy && !o.now.Before(lock.Until):
		return upgradeLock{}
	case o.soaked && o.unexplained: // a release of the lock would let the binary block further hosts
		return lock.renewed(lock.Target, soaking, o.now)
	case o.soaked && lock.Until.IsZero():
		return upgradeLock{Target: lock.Target, Phase: healthy, Until: storedTime(o.now.Add(monitorTime))}
	case o.soaked:
		return upgradeLock{Target: lock.Target, Phase: healthy, Until: lock.Until}
	case lock.Phase == suspect:
		return lock.renewed(lock.Target, suspect, o.now)
	}
	return lock.renewed(lock.Target, soaking, o.now)
}

// unhealthyLock returns the next upgrade lock for an upgraded host that is not connected or not ready.
func unhealthyLock(o observation) upgradeLock {
	lock := o.lock
	overdue := lock.Phase == suspect || (lock.Phase == unhealthy && !lock.active(o.now.Add(suspectMargin)))
	switch {
	case o.notReady && overdue:
		return lock.renewed(lock.Target, suspect, o.now)
	case lock.Phase == unhealthy || lock.Phase == suspect:
		return lock
	case o.departed:
		return upgradeLock{}
	}
	next := newLock(lock.Target, unhealthy, o.now)
	next.Until = lock.Until
	return next
}
