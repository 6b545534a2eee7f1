// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"maps"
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
	// recentTime is the least age up to which a booting machine counts as started by this autoscaler. A restored backup is older.
	recentTime = 15 * time.Minute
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

// verification is what one process has seen for itself. It is not stored, because a restored copy of the cluster would inherit it.
type verification struct {
	// since is when the process became the leader.
	since time.Time
	// verified has the machines that the process has started, or whose hosts have been connected to this cluster.
	verified map[string]bool
}

// watchHosts updates the verification. A restored Node or Lease misleads until the slot's pod or the node controller corrects it.
func (d *decision) watchHosts() {
	d.plan.verification = verification{since: d.verification.since, verified: map[string]bool{}}
	maps.Copy(d.plan.verification.verified, d.verification.verified)
	corrected := d.lasted(d.verification.since, noticeTime)
	for name, view := range d.members {
		reported := view.linked() && view.readiness().LastHeartbeatTime.After(d.verification.since)
		if reported || corrected && (view.linked() || view.wasConnected) {
			d.plan.verification.verified[name] = true
		}
	}
}

// unverified reports whether a machine may work for another cluster, of which this one is a restored copy.
func (d *decision) unverified(name string) bool {
	m, view := d.machines[name], d.members[name]
	unfinished := !m.Adopted && m.Ready.IsZero() && (view.token && !view.used || len(view.claims) > 0)
	startedHere := unfinished && m.Created.After(d.verification.since.Add(-max(d.JoinTimeout, recentTime)))
	inherited := (unfinished || !m.Ready.IsZero()) && m.Verified.After(d.verification.since.Add(-recentTime))
	return !d.plan.verification.verified[name] && !startedHere && !inherited
}

// trackVerified passes the verification of a disconnected machine on to the next process, which could not repeat it. A connected
// machine's is not stored, so that even a recent backup lacks it.
func (d *decision) trackVerified(name string) {
	m := d.machines[name]
	switch {
	case d.members[name].linked():
		m.Verified = time.Time{}
	case !d.unverified(name):
		m.Verified = d.now.Truncate(recentTime / 3) // the rounding saves writes
	}
	d.machines[name] = m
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

// countHosts also reports whether every machine that has joined works, listed or not.
func (d *decision) countHosts() (c hostCounts, complete bool) {
	complete = true
	for name, view := range d.members {
		if _, recorded := d.machines[name]; !recorded && view.connected() {
			c.working++ // a host that joined by hand shows that the pool is reachable
		}
	}
	for name, m := range d.machines {
		view := d.members[name]
		if !m.joined(view) || m.Phase == deleting || view.released && len(view.claims) == 0 {
			continue
		}
		complete = complete && view.connected()
		switch {
		case view.connected():
			c.working++
		case m.Faulty:
		case view.linked():
			c.broken++
		case d.listed[name]:
			c.absent++
		}
	}
	return c, complete
}

// trackPause starts and ends the pause.
func (d *decision) trackPause() {
	d.markFaulty()
	c, complete := d.countHosts()
	p, cause := d.state.Pause, c.cause()
	p.Recovered = d.since(p.Cause != "" && cause == "", p.Recovered)
	full := d.count(machine.joined) >= max(d.Max, 1)
	p.Reached = d.since(cause == hostsAbsent && c.working > 0 && full, p.Reached)
	switch {
	case cause != "":
		if cause != p.Cause {
			d.notify(v1.EventTypeWarning, "ScalingPaused", "%d of the pool's %d hosts are absent or not Ready, so no machine is deleted until they "+
				"return or a new one is Ready, for at most %s: check the pool's endpoint and pods, and that autoscale.max allows one more machine",
				c.absent+c.broken, c.working+c.absent+c.broken, maxPause)
		}
		p.Cause, p.Since = cause, d.since(true, p.Since)
	case p.Cause != "" && (complete || d.lasted(p.Recovered, recoveryTime)):
		p = pause{}
		d.restartTimers()
		d.plan.state.Create = retry{} // the outage explains the failed probes
		d.notify(v1.EventTypeNormal, "ScalingResumed", "The pool no longer has a majority of failed hosts")
	}
	d.plan.state.Pause = p
}

// restartTimers keeps the time of an outage from counting against a machine.
func (d *decision) restartTimers() {
	for name, m := range d.machines {
		for _, timer := range []*time.Time{&m.Idle, &m.NotReady, &m.Unclaimed} {
			*timer = d.since(!timer.IsZero(), time.Time{})
		}
		d.machines[name] = m
	}
}

// paused reports whether a pause is in effect.
func (d *decision) paused() bool {
	return d.plan.state.Pause.Cause != "" && !d.lasted(d.plan.state.Pause.Since, maxPause)
}

// awaitsPause reports whether the pause keeps a machine. It does not keep a failed probe, or a machine with an unused token, which has
// expired by the time of the deletion.
func (d *decision) awaitsPause(name string) bool {
	m, view := d.machines[name], d.members[name]
	isProbe := !m.Adopted && m.Ready.IsZero() && m.Created.After(d.plan.state.Pause.Since)
	return d.paused() && !isProbe && (view.used || !view.token)
}

// probe starts one machine during a pause. If that machine becomes Ready, the pool works, and markFaulty ends the pause.
func (d *decision) probe() {
	p := d.plan.state.Pause
	if allowed, _ := d.allowance(); allowed > 0 && p.Recovered.IsZero() && d.lasted(p.Since, probeDelay) && d.count(d.starting) == 0 {
		d.start("a test of the pool, most of whose hosts have failed")
	}
}

// markFaulty marks the machines that had failed before another one showed that the pool works, until they work again.
func (d *decision) markFaulty() {
	poolWorks := d.count(func(m machine, view member) bool { return !m.Adopted && m.Ready.Equal(d.now) && view.connected() }) > 0
	if d.lasted(d.state.Pause.Reached, reachedTime) {
		poolWorks = d.count(func(_ machine, view member) bool { return view.connected() }) > 0
	}
	for name, m := range d.machines {
		failedBefore := !m.NotReady.IsZero() && m.NotReady.Before(d.now)
		m.Faulty = !d.members[name].connected() && (m.Faulty || poolWorks && failedBefore && m.joined(d.members[name]))
		d.machines[name] = m
	}
}

func (m machine) joined(view member) bool {
	return !m.Ready.IsZero() || m.Adopted && len(view.claims) > 0
}

// creationPause returns why no machine but a probe may be created, or "".
func (d *decision) creationPause() string {
	if p := d.plan.state.Pause; d.paused() && p.Cause == hostsAbsent {
		return fmt.Sprintf("most of its hosts are absent, so it waits for them or for one new machine, at most until %s",
			timestamp(p.Since.Add(maxPause)))
	}
	return ""
}

// cancelDrains takes the place of scaleDown during a pause.
func (d *decision) cancelDrains() {
	for name, m := range d.machines {
		if m.Phase == draining {
			m.cancelDrain()
			d.machines[name] = m
		}
	}
}
