// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
)

func (d *decision) reject(pod *v1.Pod, why string) {
	d.plan.verdicts = append(d.plan.verdicts, verdict{pod: pod, message: "Pool " + d.Pool + " starts no machine for this pod: " + why})
}

// leave rejects a pod in favor of another pool, without declining it to the pools that come later.
func (d *decision) leave(pod *v1.Pod, why string) {
	d.reject(pod, why)
	d.plan.verdicts[len(d.plan.verdicts)-1].deferred = true
}

// scaleUp packs the pending pods onto booting and new machines, keeps the minimum, and returns the machines that pods wait for.
func (d *decision) scaleUp() (needed map[string]bool) {
	if len(d.cluster.unreadable) > 0 && len(d.pending) > 0 {
		d.notify(v1.EventTypeWarning, "PermissionsMissing", "Machines may start in vain, or be deleted with local volumes: "+
			"let the autoscaler's service account list and watch %s",
			strings.Join(d.cluster.unreadable, ", "))
	}
	d.keepBackoffs()
	settling, daemons := d.settle(), d.cluster.admitted(d.daemons)
	template := d.learn(daemons, settling)
	allowed, limit := d.allowance()
	if why := d.creationPause(); why != "" {
		allowed, limit = 0, why
	}
	needed = map[string]bool{}
	if candidates := d.candidates(); len(candidates) > 0 {
		p := &packing{decision: d, sim: d.simulate(), shape: newShape(template, daemons), allowed: allowed, limit: limit, needed: needed}
		if l := d.plan.state.Learned; l.Template != nil {
			p.configured = new(newShape(d.Template, daemons))
		}
		p.backOffDeclined(candidates, settling)
		// A new node that contradicts the template has just changed it. The pods that it was started for need a backoff too.
		if l := d.state.Learned; len(settling) > 0 && l.Template != nil && l.Values == d.plan.state.Learned.Values {
			promised := *p
			promised.shape = newShape(*l.Template, daemons)
			promised.backOffDeclined(candidates, settling)
		}
		p.pack(candidates)
	}
	for d.countTowardMinimum() < d.Min && len(d.plan.create) < allowed {
		d.start(fmt.Sprintf("the minimum of %d", d.Min))
	}
	return needed
}

// countTowardMinimum omits the machines that are kept although they have not worked for the idle time.
func (d *decision) countTowardMinimum() (n int) {
	for name, m := range d.machines {
		lost := (m.protected() || d.unverified(name)) && d.lasted(m.NotReady, max(d.IdleTime, noticeTime))
		if m.Phase != deleting && !lost {
			n++
		}
	}
	return n
}

// start records a new machine, and returns its name.
func (d *decision) start(why string) string {
	name := d.newNames[len(d.plan.create)]
	d.machines[name] = newMachine(d.now, d.DriverTimeout)
	d.plan.verification.verified[name] = true
	d.plan.create = append(d.plan.create, name)
	d.plan.next = shortPeriod
	d.notify(v1.EventTypeNormal, "ScaleUp", "Creating machine %s for %s", name, why)
	return name
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (d *decision) count(match func(machine, member) bool) (n int) {
	for name, m := range d.machines {
		if match(m, d.members[name]) {
			n++
		}
	}
	return n
}

// allowance returns how many machines this step may create, and why no more. The reason is empty if the next step may continue.
func (d *decision) allowance() (allowed int, limit string) {
	allowed = len(d.newNames)
	bound := func(n int, why string) {
		n = max(n, 0)
		if n < allowed || n == allowed && limit == "" {
			allowed, limit = n, why
		}
	}
	if r := d.plan.state.Create; d.now.Before(r.Until) {
		bound(0, "the last machine failed to start; the next attempt is at "+timestamp(r.Until))
	} else if r.Failures > 0 {
		bound(1-d.count(d.starting), "after a failure, it starts one machine at a time")
	}
	bound(d.Max-len(d.machines), fmt.Sprintf("it has reached its maximum of %d machines", d.Max))
	bound(d.freeSlots-d.count(d.needsSlot), "it has no free slot; raise its size")
	return allowed, limit
}

// starting reports whether a machine that the autoscaler has created may still become Ready for the first time.
func (d *decision) starting(m machine, _ member) bool {
	return m.Phase == running && m.Ready.IsZero() && !m.Adopted && !d.lasted(m.Created, d.JoinTimeout)
}

// needsSlot reports whether a machine without a slot may still claim one.
func (d *decision) needsSlot(m machine, view member) bool {
	return m.Phase == running && len(view.claims) == 0 && !view.released && !d.lasted(m.Unclaimed, d.JoinTimeout)
}

// boots reports whether a machine is expected to become a node that the scheduler has yet to fill.
func (d *decision) boots(name string) bool {
	m, view := d.machines[name], d.members[name]
	return !m.Settled && m.Phase != deleting && (m.Missing.IsZero() || view.connected()) &&
		(view.token || len(view.claims) > 0) && !d.lasted(m.Created, d.JoinTimeout)
}

// booting reports whether any machine boots, or is created in this step.
func (d *decision) booting() bool {
	for name := range d.machines {
		if d.boots(name) {
			return true
		}
	}
	return len(d.plan.create) > 0
}

// usable reports whether a machine has settled and accepts pods, or would once the autoscaler has removed its own cordon.
func (d *decision) usable(name string) bool {
	m, view := d.machines[name], d.members[name]
	if !m.Settled || m.Phase == deleting || !view.connected() {
		return false
	}
	return !view.node.Spec.Unschedulable || m.Phase != running || slices.Contains(d.cordoned, view.node.Name)
}
