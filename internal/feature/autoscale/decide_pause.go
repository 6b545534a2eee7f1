// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
)

const (
	// maxPause is how long scaling stays paused for a suspected outage, unless a test machine confirms the outage by failing to join. The
	// limit exists because the machines themselves may be broken.
	maxPause = 6 * time.Hour
	// maxGap is the longest time between two steps that counts toward maxPause. A longer one is downtime or a step of the clock.
	maxGap = time.Hour
	// probeDelay is how long a suspected outage must last before a test machine is created, so that a restart of the load balancer or of a
	// node pod does not create one.
	probeDelay = 45 * time.Second
	// reachedTime is how long one host must work to rule out a pool-wide outage, if the pool is too full for a test machine.
	reachedTime = 5 * time.Minute
	// recoveryTime is how long scaling stays paused after an outage has ended, because the hosts reconnect one by one.
	recoveryTime = time.Minute
)

// pauseCause is why scaling is paused. It is the label "cause" of tombolo_autoscaler_paused.
type pauseCause string

const (
	// hostsAbsent means that most hosts are disconnected. It pauses scale-up as well as deletion, because a new machine might not join.
	hostsAbsent   pauseCause = "hosts_absent"
	nodesNotReady pauseCause = "nodes_not_ready"
)

// pause records that deletion is suspended because most machines have failed together, which suggests a pool-wide
// outage and not broken machines.
type pause struct {
	Cause pauseCause `json:"cause"`
	// Since is when scaling was paused, or when a machine that tests for the outage last failed to join. A gap beyond maxGap postpones it.
	Since time.Time `json:"since"`
	// Observed is about when the last step ran.
	Observed time.Time `json:"observed,omitzero"`
	// Reached is the time since which at least one host has worked while most are disconnected and the pool is at its maximum size.
	Reached time.Time `json:"reached,omitzero"`
	// Recovered is the time since which most machines have worked again.
	Recovered time.Time `json:"recovered,omitzero"`
	// Inherited is true if the pause was active before the pool was put back, so that the removal does not explain the failures.
	Inherited bool `json:"inherited,omitempty"`
}

// active reports whether the pause is in effect.
func (p pause) active(now time.Time) bool {
	expired := !p.Since.IsZero() && !now.Before(p.Since.Add(maxPause))
	return p.Cause != "" && !expired
}

// keeps reports whether the outage pause protects a machine from deletion. It protects neither a failed test machine, nor a machine that
// never used its join token, which has expired by the time of the deletion.
func (p pause) keeps(m *poolMachine, now time.Time) bool {
	isProbe := !m.Adopted && m.Ready.IsZero() && m.Created.After(p.Since)
	return p.active(now) && !isProbe && (m.view.used || !m.view.token)
}

// creationObstacle returns why an outage blocks scale-up, or "". The machine that tests for the outage is exempt.
func (p pause) creationObstacle(now time.Time) string {
	if p.active(now) && p.Cause == hostsAbsent {
		return "most of its hosts are absent, so it waits for them or for one new machine, at most until " + timestamp(p.Since.Add(maxPause))
	}
	return ""
}

// hostCounts counts the pool's joined hosts: Ready (working), disconnected (absent), and connected but NotReady (broken).
type hostCounts struct{ working, absent, broken int }

// cause returns why scaling must pause, or "" unless most hosts have failed. A single NotReady machine never pauses scaling, but a single
// disconnected host does if it is the pool's only one.
func (c hostCounts) cause() pauseCause {
	total := c.working + c.absent + c.broken
	switch failed := c.absent + c.broken; {
	case 2*c.absent > total:
		return hostsAbsent
	case 2*failed > total && failed > 1:
		return nodesNotReady
	}
	return ""
}

// outageDetector distinguishes an outage of the pool from failures of single machines.
type outageDetector struct {
	in       *snapshot
	machines *machineSet
	plan     *plan
}

// updatePause pauses scaling when most of the pool's hosts have failed, and resumes it when they have recovered.
func (d *outageDetector) updatePause() {
	p := d.in.state.Pause
	if d.in.lasted(p.Observed, maxGap) {
		p.Since = p.Since.Add(d.in.now.Sub(p.Observed))
	}
	if p.active(d.in.now) && d.in.installation.follows(d.in.state.Installation) {
		p.Inherited = true
	}
	d.markFaulty(p)
	c, complete := d.countHosts()
	cause := c.cause()
	p.Recovered = d.in.since(p.Cause != "" && cause == "", p.Recovered)
	full := d.machines.count((*poolMachine).joined) >= max(d.in.Max, 1)
	p.Reached = d.in.since(cause == hostsAbsent && c.working > 0 && full, p.Reached)
	switch {
	case cause != "":
		if cause != p.Cause {
			d.plan.notify(v1.EventTypeWarning, "ScalingPaused",
				"%d of the pool's %d hosts are absent or not Ready, so no machine is deleted until they return or a new one is Ready, "+
					"for at most %s: check the pool's endpoint and pods, and that autoscale.max allows one more machine",
				c.absent+c.broken, c.working+c.absent+c.broken, maxPause)
		}
		p.Cause = cause
		p.Since = d.in.since(true, p.Since)
	case p.Cause != "" && (complete || d.in.lasted(p.Recovered, recoveryTime)):
		p = pause{}
		d.restartTimers()
		d.plan.state.Create = retry{} // resets the creation backoff, because the outage caused the failures
		d.plan.notify(v1.EventTypeNormal, "ScalingResumed", "The pool no longer has a majority of failed hosts")
	}
	if p.Cause != "" {
		p.Observed = d.in.now.Truncate(time.Minute) // rounding the time saves ConfigMap updates
	}
	d.plan.state.Pause = p
}

// markFaulty marks the machines that were already failing when another machine proved that the pool works. They do not count as evidence of
// a pool-wide outage. The mark is cleared when a machine works again.
func (d *outageDetector) markFaulty(p pause) {
	reached := d.in.lasted(p.Reached, reachedTime)
	poolWorks := slices.ContainsFunc(d.machines.all, func(m *poolMachine) bool {
		justReady := !m.Adopted && m.Ready.Equal(d.in.now)
		return m.view.connected() && (reached || justReady)
	})
	for _, m := range d.machines.all {
		failedBefore := !m.NotReady.IsZero() && m.NotReady.Before(d.in.now)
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
		if !m.joined() || m.Phase == deleting || m.view.freed && len(m.view.claims) == 0 {
			continue
		}
		complete = complete && m.view.connected()
		switch {
		case m.view.connected():
			c.working++
		case m.Faulty, m.shutItselfDown:
		case m.view.linked():
			c.broken++
		case d.in.listed[m.name]:
			c.absent++
		}
	}
	return c, complete
}

// restartTimers restarts each machine's running deletion timeouts, so that the duration of an outage does not count toward them.
func (d *outageDetector) restartTimers() {
	for _, m := range d.machines.all {
		for _, timer := range []*time.Time{&m.Idle, &m.NotReady, &m.Unclaimed} {
			if !timer.IsZero() {
				*timer = d.in.now
			}
		}
	}
}
