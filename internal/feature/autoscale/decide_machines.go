// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

const (
	reasonNeverJoined    = "MachineNeverJoined"
	reasonListIncomplete = "DriverListIncomplete"
)

// connected reports whether the machine evidently exists. A claim is not enough, because its slot's pod may be down.
func (m member) connected() bool { return m.ready() && !m.absent }

// linked is like connected, but also true for a host that reports a fault.
func (m member) linked() bool {
	c := m.readiness()
	return !m.absent && (c.Status == v1.ConditionTrue || c.Status == v1.ConditionFalse && c.Reason != status.ReasonHostLinkDown)
}

func (m member) ready() bool { return m.readiness().Status == v1.ConditionTrue }

// readiness returns the Node's Ready condition, which is empty if there is none.
func (m member) readiness() v1.NodeCondition {
	if m.node != nil {
		for _, c := range m.node.Status.Conditions {
			if c.Type == v1.NodeReady {
				return c
			}
		}
	}
	return v1.NodeCondition{}
}

// evictedBy reports whether the grace period of every workload had ended at a time.
func (m member) evictedBy(t time.Time) bool {
	return !slices.ContainsFunc(m.pods, func(pod *v1.Pod) bool {
		return isWorkload(pod) && (pod.DeletionTimestamp == nil || pod.DeletionTimestamp.After(t))
	})
}

// busy reports whether the node has a workload that is not expendable. A disconnected host never confirms the termination of its evicted pods.
func (m member) busy() bool {
	return slices.ContainsFunc(m.workloads, func(pod *v1.Pod) bool { return !m.absent || pod.DeletionTimestamp == nil })
}

// blocksRollout reports whether the node may have failed because of the pool's new release. Deleting its machine would let the rollout
// continue with the next slot.
func (m member) blocksRollout() bool { return m.awaited && !m.connected() }

// track updates the times in a machine's record.
func (d *decision) track(name string) {
	m, view := d.machines[name], d.members[name]
	switch d.results[name] {
	case created, createFailed:
		m.Appears = d.listedAt.Add(listLag)
	case deleted:
		m.Deleted, m.Delete = true, retry{}
	case deleteFailed:
		m.Delete = m.Delete.fail(d.now, deleteBackoff, maxDeleteBackoff)
	}
	if d.listed[name] || !d.listedAt.Before(m.Appears) {
		m.Appears = time.Time{}
	}
	m.Listed, m.Unlisted = m.Listed || d.listed[name], m.Unlisted && !d.listed[name]
	if m.Ready.IsZero() && view.ready() && m.Phase == running {
		m.Ready, d.plan.state.Create.Failures = d.now, 0
		d.notify(v1.EventTypeNormal, "MachineReady", "Machine %s is node %s after %s", name, view.node.Name, d.now.Sub(m.Created).Round(time.Second))
	}
	m.Missing = d.since(!d.listed[name] && m.Appears.IsZero(), m.Missing)
	m.Unclaimed = d.since(len(view.claims) == 0, m.Unclaimed)
	m.NotReady = d.since(!view.ready(), m.NotReady)
	m.Cordoned = d.since(m.Phase == draining && view.node != nil && view.node.Spec.Unschedulable, m.Cordoned)
	m.Idle = d.since(len(view.claims) > 0 && !view.busy(), m.Idle)
	if !m.Idle.IsZero() && !view.absent && view.lastBusy.After(m.Idle) {
		m.Idle = view.lastBusy
	}
	d.machines[name] = m
	d.trackUnlisted(name)
	d.trackProtection(name)
	d.trackVerified(name)
}

// trackUnlisted marks a machine that the driver omits although its host is connected.
func (d *decision) trackUnlisted(name string) {
	m, view := d.machines[name], d.members[name]
	if m.Phase != deleting && !m.Missing.IsZero() && view.linked() {
		d.listDoubted, m.Unlisted = true, m.Unlisted || d.lasted(m.Missing, noticeTime)
	}
	if m.Unlisted {
		d.plan.listErrors = 1
		d.notify(v1.EventTypeWarning, reasonListIncomplete, "The driver did not list machine %s while its host was connected, so it counts toward the maximum: "+
			"correct the driver's list, or delete the machine by hand and then remove the key %s from this ConfigMap", name, stateKey)
	}
	d.machines[name] = m
}

// judge deletes a machine that has failed, and takes back a removal whose node has turned out to be in use.
func (d *decision) judge(name string) {
	m, view := d.machines[name], d.members[name]
	switch reason, why := d.failure(name); {
	case m.Phase == deleting:
		if view.connected() && view.busy() {
			m.cancelDeletion()
			d.notify(v1.EventTypeNormal, "KeptMachine", "Machine %s is not deleted, because its node %s has pods", name, view.node.Name)
		} else if m.protected() && !m.Deleted && !d.vanished(name) {
			m.cancelDeletion()
			d.notify(v1.EventTypeNormal, "KeptMachine", "Machine %s is not deleted, because %s", name, m.protection())
		}
	case reason != "":
		m.beginDeletion()
		d.notify(v1.EventTypeWarning, reason, "Deleting machine %s, because %s", name, why)
		if reason == reasonNeverJoined {
			d.plan.joinFailures++
		}
		if reason == reasonNeverJoined && d.paused() {
			d.plan.state.Pause.Since = d.now
		}
		if reason == reasonNeverJoined || d.results[name] == createFailed {
			d.plan.state.Create = d.plan.state.Create.fail(d.now, createBackoff, maxCreateBackoff)
		}
	}
	d.machines[name] = m
}

// mayBeInUse reports whether a machine without a claim may be the one that runs the pods of an unexplained Node.
func (d *decision) mayBeInUse(view member) bool {
	return d.unexplained && len(view.claims) == 0 && (view.used || !view.token)
}

// failure returns the event reason and the explanation for deleting a machine other than for idleness, or "".
func (d *decision) failure(name string) (reason, why string) {
	m, view := d.machines[name], d.members[name]
	neverJoined := m.Ready.IsZero() && view.token
	switch {
	case d.results[name] == createFailed && len(view.claims) == 0:
		return "MachineNotCreated", "its creation failed"
	case d.mayBeInUse(view):
	case d.vanished(name):
		reason, why = "MachineVanished", "the driver does not list it"
	case d.unverified(name), m.protected():
	case view.released && len(view.claims) == 0:
		reason, why = "MachineReleased", "the pool has released its host"
	case d.awaitsPause(name):
	case len(view.claims) > 0:
		return d.nodeFailure(name)
	case d.lasted(m.Unclaimed, d.JoinTimeout):
		reason, why = "MachineUnclaimed", "it has held no slot for "+d.JoinTimeout.String()
	}
	if reason != "" && neverJoined {
		return reasonNeverJoined, "it has never been a Ready node, and " + why
	}
	return reason, why
}

// vanished reports whether the list has lacked a machine for long enough, and can be trusted.
func (d *decision) vanished(name string) bool {
	m, view := d.machines[name], d.members[name]
	wait := vanishTime
	if !m.Listed && view.token && !view.used {
		wait = noShowTime
	}
	return d.lasted(m.Missing, wait) && !m.Unlisted && !d.listDoubted
}

// nodeFailure is failure for a machine with a claim. A node that is not Ready may never confirm the termination of its evicted pods.
func (d *decision) nodeFailure(name string) (reason, why string) {
	switch m, view := d.machines[name], d.members[name]; {
	case view.blocksRollout() || view.busy() && !view.evictedBy(d.now):
	case m.Ready.IsZero():
		if d.lasted(m.Created, d.JoinTimeout) {
			return reasonNeverJoined, "its node is not Ready after " + d.JoinTimeout.String()
		}
	case !view.absent && view.busy() && d.lasted(m.NotReady, d.IdleTime): // scaleDown deletes the machines that count as idle
		return "MachineNotReady", "its node has not been Ready for " + d.IdleTime.String() + ", and its pods are evicted"
	}
	return "", ""
}
