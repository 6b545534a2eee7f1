// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

const reasonNeverJoined = "MachineNeverJoined"

// failureHandler deletes the machines that were not created, never joined, have vanished or have stopped working.
type failureHandler struct {
	*decision
	// listIncomplete is true if the driver's list omits a machine whose host is connected. No machine then counts as gone for being unlisted.
	listIncomplete bool
}

// handle deletes a machine that has failed, or reconsiders its deletion.
func (h *failureHandler) handle(m *poolMachine) {
	m.vanished = h.vanished(m)
	if m.Phase == state.Deleting {
		h.reconsider(m)
		return
	}
	reason, why := h.failure(m)
	if reason == "" {
		return
	}
	m.BeginDeletion()
	h.plan.notify(v1.EventTypeWarning, reason, "Deleting machine %s, because %s", m.name, why)
	if reason == reasonNeverJoined {
		h.plan.JoinFailures++
	}
	if reason == reasonNeverJoined && h.plan.State.Pause.Active(h.in.Now) {
		h.plan.State.Pause.Since = h.in.Now
	}
	if reason == reasonNeverJoined || h.in.Results[m.name] == CreateFailed {
		h.plan.State.Create = h.plan.State.Create.Fail(h.in.Now, createBackoff, maxCreateBackoff)
	}
}

// reconsider cancels the deletion of a machine that has turned out to be in use, outdated or protected.
func (h *failureHandler) reconsider(m *poolMachine) {
	switch {
	case h.in.inFlight(m): // a running delete cannot be taken back
	case m.view.connected() && m.view.busy():
		m.CancelDeletion()
		h.plan.notify(v1.EventTypeNormal, "KeptMachine", "Machine %s is not deleted, because its node %s has pods", m.name, m.view.Node.Name)
	case m.view.outdated() && m.view.linked() && !m.Deleted:
		m.CancelDeletion()
		h.plan.notify(v1.EventTypeNormal, "KeptMachine", "Machine %s is not deleted, because %s", m.name, outdatedHost)
	case m.Protected() && !m.Deleted && !m.vanished:
		m.CancelDeletion()
		h.plan.notify(v1.EventTypeNormal, "KeptMachine", "Machine %s is not deleted, because %s", m.name, m.Protection())
	}
}

// failure returns the event reason and the explanation for deleting a machine other than for idleness, or "".
func (h *failureHandler) failure(m *poolMachine) (reason, why string) {
	claimed := len(m.view.Claims) > 0
	switch {
	case h.in.Results[m.name] == CreateFailed && !claimed:
		return "MachineNotCreated", "its creation failed"
	case h.in.mayBeInUse(m.view):
	case m.vanished:
		return classifyFailure(m, "MachineVanished", "the driver does not list it")
	case h.verifier.unverified(m), m.Protected(), m.view.outdated():
	case m.view.Freed && !claimed:
		return classifyFailure(m, "MachineReleased", "the pool has freed its slot")
	case m.keptBy(h.plan.State.Pause, h.in.Now):
	case m.view.Overdue && !m.view.ready() && !m.blocksRollout() && !h.in.mayReappear(m): // its omission may have ended a pause
		return classifyFailure(m, "MachineAbsent", "its host has been disconnected for the pool's releaseAfter")
	case claimed:
		return h.nodeFailure(m)
	case h.in.lasted(m.Unclaimed, h.in.JoinTimeout):
		return classifyFailure(m, "MachineUnclaimed", "it has held no slot for "+h.in.JoinTimeout.String())
	}
	return "", ""
}

// classifyFailure returns a failure as it is, or as a join failure if the machine has never been Ready.
func classifyFailure(m *poolMachine, reason, why string) (string, string) {
	if m.Ready.IsZero() && m.view.Token {
		return reasonNeverJoined, "it has never been a Ready node, and " + why
	}
	return reason, why
}

// vanished reports whether a machine has been missing from the driver's list for long enough to count as gone, and that list is reliable.
func (h *failureHandler) vanished(m *poolMachine) bool {
	wait := vanishTime
	if !m.Listed && m.view.Token && !m.view.Used {
		wait = neverListedTime
	}
	return h.in.listedAfter(m.Missing, wait) && !m.Unlisted && !h.listIncomplete
}

// nodeFailure returns the event reason and the explanation for deleting a machine that has joined the pool but is not Ready, or "". It
// waits only for the grace periods of evicted pods, because such a node may never confirm their termination.
func (h *failureHandler) nodeFailure(m *poolMachine) (reason, why string) {
	switch view := m.view; {
	case m.blocksRollout() || view.busy() && !view.evictedBy(h.in.Now) && !view.useless():
	case m.Ready.IsZero():
		if h.in.lasted(m.Created, h.in.JoinTimeout) {
			return reasonNeverJoined, "its node is not Ready after " + h.in.JoinTimeout.String()
		}
	case !view.Absent && view.busy() && view.useless() && h.in.lasted(m.NotReady, h.in.IdleTime):
		return "MachineNotReady", "no pod has been able to start on its node for " + h.in.IdleTime.String()
	case !view.Absent && view.busy() && h.in.lasted(m.NotReady, h.in.IdleTime): // a NotReady machine without workloads is left to scale-down
		return "MachineNotReady", "its node has not been Ready for " + h.in.IdleTime.String() + ", and its pods are evicted"
	}
	return "", ""
}
