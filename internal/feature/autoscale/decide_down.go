// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// idleRemover drains and deletes the machines without workloads, including those that a consolidation has emptied.
type idleRemover struct {
	in       *snapshot
	machines *machineSet
	verifier *verifier
	plan     *plan
}

// scaleDown removes the idle machines above the minimum, except those in needed, and cancels the drains of the others.
func (r *idleRemover) scaleDown(needed map[string]bool) {
	consolidating := slices.ContainsFunc(r.machines.all, (*poolMachine).consolidating)
	spare := r.machines.count(func(m *poolMachine) bool { return m.Phase != deleting && m.view.ready() }) - r.in.Min
	// The minimum keeps the oldest machines, which have the images, and not a probe.
	newestFirst := slices.Clone(r.machines.all)
	slices.SortStableFunc(newestFirst, func(a, b *poolMachine) int { return b.Created.Compare(a.Created) })
	for _, m := range newestFirst {
		if m.Phase == deleting || m.consolidating() && (!m.emptied() || r.verifier.unverified(m)) {
			continue
		}
		switch {
		case needed[m.name]:
			m.cancelDrain()
		case r.surplus(m, spare) && r.removable(m):
			r.retire(m)
			if m.view.ready() {
				spare--
			}
		case consolidating && !m.consolidating() && m.view.connected() && !m.stays():
			m.beginDrain() // the scheduler would prefer this empty node for the evicted pods
		default:
			m.cancelDrain()
		}
	}
}

// cancelDrains takes the place of scaleDown during a pause.
func (r *idleRemover) cancelDrains() {
	for _, m := range r.machines.all {
		if m.Phase == draining {
			m.cancelDrain()
		}
	}
}

// surplus reports whether the minimum can do without a machine, given the number of Ready nodes above it. A node that is not Ready does
// not count toward the minimum. It is replaced only after the idle time, as its link may return.
func (r *idleRemover) surplus(m *poolMachine, spare int) bool {
	return spare > 0 || !m.view.ready() && (spare == 0 || r.in.lasted(m.NotReady, r.in.IdleTime))
}

// removable reports whether a machine has been idle for long enough or emptied by a consolidation, and nothing protects it.
func (r *idleRemover) removable(m *poolMachine) bool {
	// The removal waits until the tracker knows whether the list misses the machine, which a call of delete would miss too.
	doubted := m.view.connected() && !r.in.listed[m.name] && !m.Unlisted
	// The deletion of a disconnected machine that the list has only begun to omit could miss it in the same way.
	doubted = doubted || !m.view.connected() && !m.Missing.IsZero() && !m.Unlisted && !r.in.lasted(m.Missing, vanishTime)
	// After a failed consolidation, the evicted pod may have to return.
	unused := m.emptied() || m.Move.Started.IsZero() && r.in.lasted(m.Idle, r.in.IdleTime)
	return m.Settled && unused && !m.protected() && !r.verifier.unverified(m) && !m.view.blocksRollout() && !doubted
}

// retire drains a removable machine, and deletes it once no binding can be in flight.
func (r *idleRemover) retire(m *poolMachine) {
	nodeGone := m.Phase == draining && m.view.node == nil
	if !nodeGone && !r.in.lasted(m.Cordoned, bindTime) {
		m.beginDrain()
		return
	}
	why := "it has been idle for " + r.in.IdleTime.String()
	if m.consolidating() {
		why = "its pods have moved to other nodes"
	}
	m.beginDeletion()
	r.plan.notify(v1.EventTypeNormal, "ScaleDown", "Deleting machine %s, because %s", m.name, why)
}
