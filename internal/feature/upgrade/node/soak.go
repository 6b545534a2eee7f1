// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

const (
	// defaultSoakTime applies to a Lease without annotationSoakTime.
	defaultSoakTime = 5 * time.Minute
	// watchTime is how long after its soak a host that goes missing still delays the rollout.
	watchTime = time.Hour
	// suspectMargin is how long before its unhealthy turn expires a connected host becomes suspect, so that it never counts as missing.
	suspectMargin = 30 * time.Second
)

// healthTimer measures how long one host process has been healthy. The time during which its link is down neither counts nor resets
// the timer, so that a host on a bad link can be the first of a rollout.
type healthTimer struct {
	process string
	total   time.Duration
	// last is the time of the last observation if that was healthy, and zero otherwise.
	last time.Time
}

// observe adds an observation of a connected host.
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

// pause adds an observation of a host that is not connected.
func (h *healthTimer) pause() { h.last = time.Time{} }

// watchedTurn returns the turn of a node whose host has installed the binary. The zero turn ends the watch.
func watchedTurn(o observation) turn {
	own := o.own
	switch {
	case !o.healthy:
		return unhealthyTurn(o)
	case own.Phase == healthy && !o.now.Before(own.Until):
		return turn{}
	case o.soaked && own.Until.IsZero():
		return turn{Target: own.Target, Phase: healthy, Until: storedTime(o.now.Add(watchTime))}
	case o.soaked:
		return turn{Target: own.Target, Phase: healthy, Until: own.Until}
	case own.Phase == suspect:
		return own.renewed(own.Target, suspect, o.now)
	}
	return own.renewed(own.Target, soaking, o.now)
}

// unhealthyTurn is watchedTurn for a host that is not connected or not ready.
func unhealthyTurn(o observation) turn {
	own := o.own
	overdue := own.Phase == suspect || (own.Phase == unhealthy && !own.active(o.now.Add(suspectMargin)))
	switch {
	case o.notReady && overdue:
		return own.renewed(own.Target, suspect, o.now)
	case own.Phase == unhealthy || own.Phase == suspect:
		return own
	case o.departed:
		return turn{}
	}
	next := newTurn(own.Target, unhealthy, o.now)
	next.Until = own.Until
	return next
}
