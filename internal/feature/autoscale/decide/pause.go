// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

const (
	// maxGap is the longest time between two steps that counts toward MaxPause. A longer one is downtime or a step of the clock.
	maxGap = time.Hour
	// probeDelay is how long a suspected outage must last before a test machine is created, so that a restart of the load balancer or of a
	// node pod does not create one.
	probeDelay = 45 * time.Second
	// reachedTime is how long one host must work to rule out a pool-wide outage, if the pool is too full for a test machine.
	reachedTime = 5 * time.Minute
	// recoveryTime is how long scaling stays paused after an outage has ended, because the hosts reconnect one by one.
	recoveryTime = time.Minute
)

// keptBy reports whether the outage pause protects the machine from deletion. It protects neither a failed test machine, nor a machine that
// never used its join token, which has expired by the time of the deletion.
func (m *poolMachine) keptBy(p state.Pause, now time.Time) bool {
	isProbe := !m.Adopted && m.Ready.IsZero() && m.Created.After(p.Since)
	return p.Active(now) && !isProbe && (m.view.Used || !m.view.Token)
}

// creationObstacle returns why an outage blocks scale-up, or "". The machine that tests for the outage is exempt.
func creationObstacle(p state.Pause, now time.Time) string {
	if p.Active(now) && p.Cause == state.HostsAbsent {
		return "most of its hosts are absent, so it waits for them or for one new machine, at most until " +
			timestamp(p.Since.Add(state.MaxPause))
	}
	return ""
}

// hostCounts counts the pool's joined hosts: Ready (working), disconnected (absent), and connected but NotReady (broken).
type hostCounts struct {
	working, absent, broken int
	// unconfirmed is true if an absent host failed after the list began, so that its machine may be gone.
	unconfirmed bool
}

// cause returns why scaling must pause, or "" unless most hosts have failed. A single NotReady machine never pauses scaling, but a single
// disconnected host does if it is the pool's only one.
func (c hostCounts) cause() state.PauseCause {
	total := c.working + c.absent + c.broken
	switch failed := c.absent + c.broken; {
	case 2*c.absent > total:
		return state.HostsAbsent
	case 2*failed > total && failed > 1:
		return state.NodesNotReady
	}
	return ""
}

// outageDetector distinguishes an outage of the pool from failures of single machines.
type outageDetector struct {
	*decision
}

// updatePause pauses scaling when most of the pool's hosts have failed, and resumes it when they have recovered. A tentative pause
// holds only for this decision, because the next list may show that the cloud has reclaimed the machines, which is no outage.
func (d *outageDetector) updatePause() (tentative bool) {
	p := d.in.State.Pause
	if d.in.lasted(p.Observed, maxGap) {
		p.Since = p.Since.Add(d.in.Now.Sub(p.Observed))
	}
	if p.Active(d.in.Now) && d.in.Installation.Follows(d.in.State.Installation) {
		p.Inherited = true
	}
	d.markFaulty(p)
	c, complete := d.countHosts()
	cause := c.cause()
	p.Recovered = d.in.since(p.Cause != "" && cause == "", p.Recovered)
	full := d.machines.count((*poolMachine).joined) >= max(d.in.Max, 1)
	p.Reached = d.in.since(cause == state.HostsAbsent && c.working > 0 && full, p.Reached)
	switch {
	case cause != "":
		tentative = p.Cause == "" && c.unconfirmed
		if cause != p.Cause && !tentative {
			d.plan.notify(v1.EventTypeWarning, "ScalingPaused",
				"%d of the pool's %d hosts are absent or not Ready, so no machine is deleted until they return or a new one is Ready, "+
					"for at most %s: check the pool's endpoint and pods, and that autoscale.max allows one more machine",
				c.absent+c.broken, c.working+c.absent+c.broken, state.MaxPause)
		}
		p.Cause = cause
		p.Since = d.in.since(true, p.Since)
	case p.Cause != "" && (complete || d.in.lasted(p.Recovered, recoveryTime)):
		p = state.Pause{}
		d.restartTimers()
		d.plan.State.Create = state.Retry{} // resets the creation backoff, because the outage caused the failures
		d.plan.notify(v1.EventTypeNormal, "ScalingResumed", "The pool no longer has a majority of failed hosts")
	}
	if p.Cause != "" {
		p.Observed = d.in.Now.Truncate(time.Minute) // rounding the time saves ConfigMap updates
	}
	d.plan.State.Pause = p
	return tentative
}

// markFaulty marks the machines that were already failing when another machine proved that the pool works. They do not count as evidence of
// a pool-wide outage. The mark is cleared when a machine works again.
func (d *outageDetector) markFaulty(p state.Pause) {
	reached := d.in.lasted(p.Reached, reachedTime)
	poolWorks := slices.ContainsFunc(d.machines.all, func(m *poolMachine) bool {
		justReady := !m.Adopted && m.Ready.Equal(d.in.Now)
		return m.view.connected() && (reached || justReady)
	})
	for _, m := range d.machines.all {
		failedBefore := !m.NotReady.IsZero() && m.NotReady.Before(d.in.Now)
		// A machine of a previous installation gets as long to reconnect as a new one gets to join.
		overdue := !p.Inherited && d.in.lasted(m.Reinstalled, d.in.JoinTimeout)
		m.Faulty = !m.view.connected() && (m.Faulty || overdue || poolWorks && failedBefore && m.joined())
	}
}

// countHosts counts the hosts by health. complete is true if every machine that has joined works, whether or not the driver lists it.
func (d *outageDetector) countHosts() (c hostCounts, complete bool) {
	c.working = len(d.machines.manualHosts()) // manually joined hosts also prove that the pool is reachable
	complete = true
	for _, m := range d.machines.all {
		if !m.joined() || m.Phase == state.Deleting || m.view.Freed && len(m.view.Claims) == 0 {
			continue
		}
		complete = complete && m.view.connected()
		switch {
		case m.view.connected():
			c.working++
		case m.Faulty, m.shutItselfDown:
		case m.view.linked():
			c.broken++
		case d.in.Listed[m.name]:
			c.absent++
			c.unconfirmed = c.unconfirmed || d.in.ListedAt.Before(m.NotReady)
		}
	}
	return c, complete
}

// restartTimers restarts each machine's running deletion timeouts, so that the duration of an outage does not count toward them.
func (d *outageDetector) restartTimers() {
	for _, m := range d.machines.all {
		for _, timer := range []*time.Time{&m.Idle, &m.NotReady, &m.Unclaimed} {
			if !timer.IsZero() {
				*timer = d.in.Now
			}
		}
	}
}
