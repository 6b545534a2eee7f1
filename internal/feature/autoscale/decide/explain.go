// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
)

// StrandCause is why a machine costs money although it does no work and is not being deleted. It is the label "cause" of a metric.
type StrandCause string

const (
	strandedUnverified StrandCause = "no_host_connected"
	strandedUnclaimed  StrandCause = "claim_lost"
	strandedUnlisted   StrandCause = "unlisted"
	strandedNotReady   StrandCause = "not_ready"
	strandedRollout    StrandCause = "rollout_blocked"
	strandedOutdated   StrandCause = "host_outdated"
	strandedVolume     StrandCause = "local_volume"
	strandedPods       StrandCause = "pods_not_terminating"
)

const (
	unverifiedRemedy = "it counts toward autoscale.max, so if no other cluster uses it, delete the machine by hand"
	outdatedHost     = "its host is too old for its node"
)

// explainer reports why each machine exists, once the decision is complete. It changes only the machines' status.
type explainer struct {
	*decision
	// needed has the machines that pending pods wait for, and obstacles the reasons for which the consolidator keeps a machine.
	needed    map[string]bool
	obstacles map[string]string
}

// explain sets each machine's status. It returns the stranded machines: those that do no work, but that the autoscaler cannot delete.
func (e *explainer) explain() map[string]StrandCause {
	stranded := map[string]StrandCause{}
	for _, m := range e.machines.all {
		cause, reason := e.stranded(m)
		if cause != "" {
			stranded[m.name] = cause
		} else {
			reason = e.statusReason(m) + e.repulsion(m)
		}
		m.Status = inventory.Status{State: m.state(), Node: m.view.NodeName, Reason: reason}
	}
	return stranded
}

// stranded returns why a machine stays until an administrator acts, or "". A pause for a pool-wide outage is not a
// cause, because it has its own alert.
func (e *explainer) stranded(m *poolMachine) (_ StrandCause, reason string) {
	switch view := m.view; {
	case m.Unlisted:
		return strandedUnlisted, "the driver does not list it, although its host has been connected"
	case e.in.mayBeInUse(view) && !m.Deleted && (m.Adopted || !m.Ready.IsZero()):
		return strandedUnclaimed, "it has no slot, and may run the pods of a Node whose claim is lost"
	case m.Phase == state.Deleting:
	case view.outdated():
		return strandedOutdated, outdatedHost + "; it counts toward autoscale.max, so upgrade the host, or remove its node"
	case e.plan.State.Pause.Active(e.in.Now):
	case e.verifier.unverified(m) && !m.Stopped.IsZero() && m.protectionUnknown():
		return strandedUnverified, "it is stopped, and its record is lost, so it may hold data; " + unverifiedRemedy
	case e.verifier.unverified(m) && !m.Stopped.IsZero():
		return strandedUnverified, "it is stopped, and stays until it has had no link for " + e.in.ShutdownAfter.String() +
			"; it counts toward autoscale.max, so to replace it sooner, delete the machine by hand"
	case e.verifier.unverified(m) && !m.Reinstalled.IsZero():
		return strandedUnverified, "its host has not connected since the pool was put back, so it may serve another cluster; " + unverifiedRemedy
	case e.verifier.unverified(m) && !view.linked():
		return strandedUnverified, "its host has not connected since the autoscaler started, so this cluster may be a restored copy; " +
			unverifiedRemedy
	case m.blocksRollout():
		return strandedRollout, "its node has not been Ready since the slot's pod was replaced; see the Node's event PoolRolloutBlocked"
	default:
		return e.strandedByContent(m)
	}
	return "", ""
}

// strandedByContent returns why an unused machine cannot be deleted because of its pods, its local volumes or a Node annotation, or "".
func (e *explainer) strandedByContent(m *poolMachine) (_ StrandCause, reason string) {
	switch view := m.view; {
	case m.Protected() && len(view.Claims) == 0:
		return strandedNotReady, "it has no slot, and stays unless it is deleted in the cloud, because " + m.Protection()
	case m.Protected() && !view.ready():
		return strandedNotReady, "its node is not Ready, but " + m.Protection()
	case m.Annotation == "" && m.Protected() && e.in.lasted(m.Idle, e.in.IdleTime) && !e.atMinimum():
		return strandedVolume, "it is idle, but " + m.Protection()
	case !view.ready() && !view.evictedBy(e.in.Now) && !view.useless():
		return strandedNotReady, "its node is not Ready, but has pods that are not evicted"
	case view.busy() && view.evictedBy(e.in.Now.Add(-e.in.IdleTime)):
		return strandedPods, "its pods are deleted, but do not terminate"
	}
	return "", ""
}

// statusReason returns why a machine that needs no administrator still exists. The message has timestamps instead of durations, so that the
// stored status rarely changes.
func (e *explainer) statusReason(m *poolMachine) string {
	switch view := m.view; {
	case m.Phase == state.Deleting && m.Delete.Failures > 0:
		return "the driver fails to delete it; the next attempt is at " + timestamp(m.Delete.Until)
	case m.Phase == state.Deleting:
		return "it is being deleted"
	case !m.Missing.IsZero() && !view.linked():
		return "the driver has not listed it since " + timestamp(m.Missing)
	case pressure.AwaitsDaemonSets(view.Node) && view.readiness().Status == v1.ConditionTrue:
		return "its node waits for the pods of its DaemonSets"
	case m.Ready.IsZero() && !view.ready() && !m.Adopted:
		return "it has until " + timestamp(m.Created.Add(e.in.JoinTimeout)) + " to become Ready"
	case view.ready() && view.busy() || m.consolidating():
		return e.busyReason(m) + m.surplusClause()
	case e.plan.State.Pause.Active(e.in.Now):
		return "most of the pool's hosts have failed, so it stays until they return or a new one is Ready, at most until " +
			timestamp(e.plan.State.Pause.Since.Add(state.MaxPause))
	case len(view.Claims) == 0:
		return "it has no slot, and stays until " + timestamp(m.Unclaimed.Add(e.in.JoinTimeout))
	case !view.ready():
		return "its node has not been Ready since " + timestamp(m.NotReady)
	}
	return e.idleReason(m)
}

// repulsion returns a clause about what keeps pods off a Ready machine, or "". The pool's own taints and the autoscaler's drain need none.
func (e *explainer) repulsion(m *poolMachine) string {
	node := m.view.Node
	switch {
	case m.Phase != state.Running || !m.view.ready() || slices.Contains(e.in.Cordoned, node.Name):
		return ""
	case m.view.leaving():
		return "; it is leaving the pool"
	case node.Spec.Unschedulable:
		return "; its node is cordoned"
	}
	for _, taint := range node.Spec.Taints {
		configured := slices.ContainsFunc(e.in.Template.Taints, func(t v1.Taint) bool { return t.MatchTaint(&taint) })
		if !configured && taint.Effect != v1.TaintEffectPreferNoSchedule {
			return "; its node has the taint " + taint.ToString()
		}
	}
	return ""
}

// busyReason returns the status message for a machine that runs workloads.
func (e *explainer) busyReason(m *poolMachine) string {
	if m.consolidating() {
		return "its pods are moving to other nodes"
	}
	if why := e.obstacles[m.name]; why != "" {
		return why
	}
	switch n := len(reschedulablePods(m.view)); n {
	case 0:
		return "its pods are terminating"
	case 1:
		return "it runs 1 pod"
	default:
		return fmt.Sprintf("it runs %d pods", n)
	}
}

// idleReason returns why a Ready machine without workloads still exists.
func (e *explainer) idleReason(m *poolMachine) string {
	switch {
	case m.Phase == state.Draining:
		return "it is idle, and is being drained"
	case m.Protected():
		return m.Protection()
	case e.needed[m.name]:
		return "Pending pods fit on it"
	case e.atMinimum():
		return fmt.Sprintf("the pool's minimum is %d", e.in.Min)
	case !e.in.lasted(m.Idle, e.in.IdleTime):
		return "it is idle, and stays until " + timestamp(m.Idle.Add(e.in.IdleTime))
	}
	return "it is idle, but it or the autoscaler has only just started"
}

func (e *explainer) atMinimum() bool {
	return e.machines.count(func(m *poolMachine) bool { return m.Phase == state.Running && m.takesPods() }) <= e.in.Min
}
