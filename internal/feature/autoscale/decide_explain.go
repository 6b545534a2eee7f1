// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"fmt"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
)

// strandCause is why a machine costs money although it does no work and is not being deleted. It is the label "cause" of a metric.
type strandCause string

const (
	strandedUnverified strandCause = "no_host_connected"
	strandedUnclaimed  strandCause = "claim_lost"
	strandedUnlisted   strandCause = "unlisted"
	strandedNotReady   strandCause = "not_ready"
	strandedRollout    strandCause = "rollout_blocked"
	strandedVolume     strandCause = "local_volume"
	strandedPods       strandCause = "pods_not_terminating"
)

// explain records in each machine's status why it exists, and lists the stranded machines.
func (d *decision) explain(needed map[string]bool) {
	d.plan.stranded = map[string]strandCause{}
	for name, m := range d.machines {
		view := d.members[name]
		cause, reason := d.stranded(name)
		if cause != "" {
			d.plan.stranded[name] = cause
		} else {
			reason = d.purpose(name, needed[name])
		}
		m.Status = inventory.Status{State: m.state(view), Node: view.nodeName, Reason: reason}
		d.machines[name] = m
	}
}

// stranded returns why only an administrator can end a machine, or "". A pause has an alert of its own.
func (d *decision) stranded(name string) (_ strandCause, reason string) {
	switch m, view := d.machines[name], d.members[name]; {
	case m.Unlisted:
		return strandedUnlisted, "the driver does not list it, although its host has been connected"
	case d.mayBeInUse(view) && !m.Deleted && (m.Adopted || !m.Ready.IsZero()):
		return strandedUnclaimed, "it has no slot, and may run the pods of a Node whose claim is lost"
	case m.Phase == deleting || d.paused():
	case d.unverified(name) && !view.linked():
		return strandedUnverified, "its host has not connected since the autoscaler started, so this cluster may be a restored copy; " +
			"if it is not, delete the machine by hand"
	case view.blocksRollout():
		return strandedRollout, "its node has not been Ready since the slot's pod was replaced; see the Node's event PoolRolloutBlocked"
	default:
		return d.strandedByContent(name)
	}
	return "", ""
}

// strandedByContent is stranded for the causes on the machine itself.
func (d *decision) strandedByContent(name string) (_ strandCause, reason string) {
	switch m, view := d.machines[name], d.members[name]; {
	case m.protected() && len(view.claims) == 0:
		return strandedNotReady, "it has no slot, and stays unless it is deleted in the cloud, because " + m.protection()
	case m.protected() && !view.ready():
		return strandedNotReady, "its node is not Ready, but " + m.protection()
	case m.Annotation == "" && m.protected() && d.lasted(m.Idle, d.IdleTime) && !d.atMinimum():
		return strandedVolume, "it is idle, but " + m.protection()
	case !view.ready() && !view.evictedBy(d.now):
		return strandedNotReady, "its node is not Ready, but has pods that are not evicted"
	case view.busy() && view.evictedBy(d.now.Add(-d.IdleTime)):
		return strandedPods, "its pods are deleted, but do not terminate"
	}
	return "", ""
}

// purpose returns the ordinary reason for which a machine exists. It states times and not durations, so that it rarely changes.
func (d *decision) purpose(name string, needed bool) string {
	switch m, view := d.machines[name], d.members[name]; {
	case m.Phase == deleting && m.Delete.Failures > 0:
		return "the driver fails to delete it; the next attempt is at " + timestamp(m.Delete.Until)
	case m.Phase == deleting:
		return "it is being deleted"
	case !m.Missing.IsZero() && !view.linked():
		return "the driver has not listed it since " + timestamp(m.Missing)
	case m.Ready.IsZero() && !view.ready() && !m.Adopted:
		return "it has until " + timestamp(m.Created.Add(d.JoinTimeout)) + " to become Ready"
	case view.ready() && view.busy() || m.consolidating():
		return d.keptBecause(name)
	case d.paused():
		return "most of the pool's hosts have failed, so it stays until they return or a new one is Ready, at most until " +
			timestamp(d.plan.state.Pause.Since.Add(maxPause))
	case len(view.claims) == 0:
		return "it has no slot, and stays until " + timestamp(m.Unclaimed.Add(d.JoinTimeout))
	case !view.ready():
		return "its node has not been Ready since " + timestamp(m.NotReady)
	}
	return d.idlePurpose(name, needed)
}

func (d *decision) atMinimum() bool {
	return d.count(func(m machine, view member) bool { return m.Phase == running && view.ready() }) <= d.Min
}

// idlePurpose is purpose for a Ready node without workloads.
func (d *decision) idlePurpose(name string, needed bool) string {
	switch m := d.machines[name]; {
	case m.Phase == draining:
		return "it is idle, and is being drained"
	case m.protected():
		return m.protection()
	case needed:
		return "Pending pods fit on it"
	case d.atMinimum():
		return fmt.Sprintf("the pool's minimum is %d", d.Min)
	case !d.lasted(m.Idle, d.IdleTime):
		return "it is idle, and stays until " + timestamp(m.Idle.Add(d.IdleTime))
	}
	return "it is idle, but it or the autoscaler has only just started"
}
