// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
)

const (
	// maxPause limits a pause that no failed probe confirms, because the machines may be broken after all.
	maxPause = 6 * time.Hour
	// probeDelay keeps a restart of the load balancer or of a slot's pod from costing a machine.
	probeDelay = 45 * time.Second
	// reachedTime is how long a working host takes to show that the pool works, if there is no room for a probe.
	reachedTime = 5 * time.Minute
	// recoveryTime is how long a pause outlasts its cause. The hosts return one by one after a shared outage.
	recoveryTime = time.Minute
)

// pauseCause is the label "cause" of the metric for a pause.
type pauseCause string

const (
	// hostsAbsent stops the creation of machines for pods too, because a new machine might not join.
	hostsAbsent   pauseCause = "hosts_absent"
	nodesNotReady pauseCause = "nodes_not_ready"
)

// pause records that most machines have failed together, which points to an outage of the pool and not of the machines.
type pause struct {
	Cause pauseCause `json:"cause"`
	// Since is when the pause began, or when a probe last failed to join.
	Since time.Time `json:"since"`
	// Reached is the time since which a host has worked in a pool that is full, while most are absent.
	Reached time.Time `json:"reached,omitzero"`
	// Recovered is the time since which most machines have worked again.
	Recovered time.Time `json:"recovered,omitzero"`
}

// active reports whether the pause is in effect.
func (p pause) active(now time.Time) bool {
	expired := !p.Since.IsZero() && !now.Before(p.Since.Add(maxPause))
	return p.Cause != "" && !expired
}

// keeps reports whether the pause keeps a machine. It does not keep a failed probe, or a machine with an unused token, which has
// expired by the time of the deletion.
func (p pause) keeps(m *poolMachine, now time.Time) bool {
	isProbe := !m.Adopted && m.Ready.IsZero() && m.Created.After(p.Since)
	return p.active(now) && !isProbe && (m.view.used || !m.view.token)
}

// creationObstacle returns why no machine but a probe may be created, or "".
func (p pause) creationObstacle(now time.Time) string {
	if p.active(now) && p.Cause == hostsAbsent {
		return "most of its hosts are absent, so it waits for them or for one new machine, at most until " + timestamp(p.Since.Add(maxPause))
	}
	return ""
}

// hostCounts counts the hosts that should work.
type hostCounts struct{ working, absent, broken int }

// cause returns why the counts call for a pause, or "". One broken machine is no pattern, but one absent host may be the whole pool.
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

// updatePause starts and ends the pause.
func (d *outageDetector) updatePause() {
	d.markFaulty()
	c, complete := d.countHosts()
	p := d.in.state.Pause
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
		d.plan.state.Create = retry{} // the outage explains the failed probes
		d.plan.notify(v1.EventTypeNormal, "ScalingResumed", "The pool no longer has a majority of failed hosts")
	}
	d.plan.state.Pause = p
}

// markFaulty marks the machines that had failed before another one showed that the pool works, until they work again.
func (d *outageDetector) markFaulty() {
	reached := d.in.lasted(d.in.state.Pause.Reached, reachedTime)
	poolWorks := slices.ContainsFunc(d.machines.all, func(m *poolMachine) bool {
		justReady := !m.Adopted && m.Ready.Equal(d.in.now)
		return m.view.connected() && (reached || justReady)
	})
	for _, m := range d.machines.all {
		failedBefore := !m.NotReady.IsZero() && m.NotReady.Before(d.in.now)
		m.Faulty = !m.view.connected() && (m.Faulty || poolWorks && failedBefore && m.joined())
	}
}

// countHosts also reports whether every machine that has joined works, listed or not.
func (d *outageDetector) countHosts() (c hostCounts, complete bool) {
	c.working = len(d.machines.manualHosts()) // they too show that the pool is reachable
	complete = true
	for _, m := range d.machines.all {
		if !m.joined() || m.Phase == deleting || m.view.released && len(m.view.claims) == 0 {
			continue
		}
		complete = complete && m.view.connected()
		switch {
		case m.view.connected():
			c.working++
		case m.Faulty:
		case m.view.linked():
			c.broken++
		case d.in.listed[m.name]:
			c.absent++
		}
	}
	return c, complete
}

// restartTimers keeps the time of an outage from counting against a machine.
func (d *outageDetector) restartTimers() {
	for _, m := range d.machines.all {
		for _, timer := range []*time.Time{&m.Idle, &m.NotReady, &m.Unclaimed} {
			if !timer.IsZero() {
				*timer = d.in.now
			}
		}
	}
}
