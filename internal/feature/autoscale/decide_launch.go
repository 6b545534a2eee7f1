// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
)

// launcher records new machines, and knows the limits on them: the maximum, the free slots and the backoff.
type launcher struct {
	in       *snapshot
	machines *machineSet
	verifier *verifier
	plan     *plan
}

// start records a new machine, and returns it. The caller must stay within the allowance.
func (l *launcher) start(why string) *poolMachine {
	name := l.in.newNames[len(l.plan.create)]
	m := l.machines.add(name, newMachine(l.in.now, l.in.DriverTimeout))
	l.verifier.verify(name)
	l.plan.create = append(l.plan.create, name)
	l.plan.next = shortPeriod
	l.plan.notify(v1.EventTypeNormal, "ScaleUp", "Creating machine %s for %s", name, why)
	return m
}

// allowance returns how many machines this step may create, and why no more. The reason is empty if the next step may continue.
func (l *launcher) allowance() (allowed int, limit string) {
	allowed = len(l.in.newNames)
	bound := func(n int, why string) {
		n = max(n, 0)
		if n < allowed || n == allowed && limit == "" {
			allowed = n
			limit = why
		}
	}
	if r := l.plan.state.Create; l.in.now.Before(r.Until) {
		bound(0, "the last machine failed to start; the next attempt is at "+timestamp(r.Until))
	} else if r.Failures > 0 {
		bound(1-l.machines.count(l.starting), "after a failure, it starts one machine at a time")
	}
	bound(l.in.Max-len(l.machines.all), fmt.Sprintf("it has reached its maximum of %d machines", l.in.Max))
	bound(l.in.freeSlots-l.machines.count(l.needsSlot), "it has no free slot; raise its size")
	return allowed, limit
}

// starting reports whether a machine that the autoscaler has created may still become Ready for the first time.
func (l *launcher) starting(m *poolMachine) bool {
	return m.Phase == running && m.Ready.IsZero() && !m.Adopted && !l.in.lasted(m.Created, l.in.JoinTimeout)
}

// needsSlot reports whether a machine without a slot may still claim one.
func (l *launcher) needsSlot(m *poolMachine) bool {
	return m.Phase == running && len(m.view.claims) == 0 && !m.view.released && !l.in.lasted(m.Unclaimed, l.in.JoinTimeout)
}

// keepMinimum starts the machines that the minimum lacks, until this step has created the allowed number.
func (l *launcher) keepMinimum(allowed int) {
	for l.machines.count(l.countsTowardMinimum) < l.in.Min && len(l.plan.create) < allowed {
		l.start(fmt.Sprintf("the minimum of %d", l.in.Min))
	}
}

// countsTowardMinimum is false for a machine that is kept although it has not worked for the idle time.
func (l *launcher) countsTowardMinimum(m *poolMachine) bool {
	lost := (m.protected() || l.verifier.unverified(m)) && l.in.lasted(m.NotReady, max(l.in.IdleTime, noticeTime))
	return m.Phase != deleting && !lost
}

// probe starts one machine during a pause. If that machine becomes Ready, the pool works, and the outageDetector ends the pause.
func (l *launcher) probe() {
	p := l.plan.state.Pause
	due := p.Recovered.IsZero() && l.in.lasted(p.Since, probeDelay)
	if allowed, _ := l.allowance(); allowed > 0 && due && l.machines.count(l.starting) == 0 {
		l.start("a test of the pool, most of whose hosts have failed")
	}
}
