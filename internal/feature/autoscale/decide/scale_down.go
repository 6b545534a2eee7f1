// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// idleRemover drains and deletes the machines without workloads, including those that a consolidation has emptied.
type idleRemover struct {
	*decision
}

// scaleDown removes the idle machines above the minimum, except those in needed, and cancels the drains of the others.
func (r *idleRemover) scaleDown(needed map[string]bool) {
	consolidating := slices.ContainsFunc(r.machines.all, (*poolMachine).consolidating)
	spare := r.machines.count((*poolMachine).takesPods) - r.in.Min
	// The newest machines are removed first, so that the pool's minimum keeps those with cached images, and not one
	// created to test for an outage.
	newestFirst := slices.Clone(r.machines.all)
	slices.SortStableFunc(newestFirst, func(a, b *poolMachine) int { return b.Created.Compare(a.Created) })
	for _, m := range newestFirst {
		if m.Phase == state.Deleting || m.consolidating() && (!m.emptied() || r.verifier.unverified(m)) {
			continue
		}
		if wait := m.Idle.Add(r.in.IdleTime).Sub(r.in.Now); wait > 0 {
			r.plan.Next = min(r.plan.Next, max(wait, ShortPeriod))
		}
		switch {
		case needed[m.name], m.view.outdated():
			m.CancelDrain()
		case r.surplus(m, spare) && r.removable(m):
			r.retire(m)
			if m.view.ready() {
				spare--
			}
		case consolidating && !m.consolidating() && m.view.connected() && !m.stays():
			// Idle nodes are cordoned during a consolidation, because the scheduler would prefer them for the evicted pods.
			m.BeginDrain()
		default:
			m.CancelDrain()
		}
	}
}

// cancelDrains returns all draining machines to service. It runs instead of scaleDown while scaling is paused for an outage.
func (r *idleRemover) cancelDrains() {
	for _, m := range r.machines.all {
		if m.Phase == state.Draining {
			m.CancelDrain()
		}
	}
}

// surplus reports whether the pool's minimum size allows deleting a machine. spare is the number of Ready nodes above the minimum. A
// NotReady node does not count toward the minimum, but is replaced only after IdleTime, because its host may reconnect.
func (r *idleRemover) surplus(m *poolMachine, spare int) bool {
	return spare > 0 || !m.view.ready() && (spare == 0 || r.in.lasted(m.NotReady, r.in.IdleTime))
}

// removable reports whether a machine has been idle for long enough or emptied by a consolidation, and nothing protects it.
func (r *idleRemover) removable(m *poolMachine) bool {
	// A connected machine that the driver does not list is kept until it reappears or is marked Unlisted, because the
	// driver's delete would not find it either.
	maybeUnlisted := m.view.connected() && !r.in.Listed[m.name] && !m.Unlisted
	// A disconnected machine that has been missing from the driver's list for less than vanishTime is kept too, because
	// delete may not find it.
	maybeUnlisted = maybeUnlisted || !m.view.connected() && r.in.mayReappear(m)
	// A machine does not count as idle right after a failed consolidation, because the evicted pod's replacement may need it.
	unused := m.emptied() || m.Move.Started.IsZero() && r.in.lasted(m.Idle, r.in.IdleTime)
	return m.Settled && unused && !m.Protected() && !r.verifier.unverified(m) && !m.blocksRollout() && !maybeUnlisted
}

// retire cordons a removable machine, and starts its deletion once no pod binding from before the cordon can be in flight.
func (r *idleRemover) retire(m *poolMachine) {
	nodeGone := m.Phase == state.Draining && m.view.Node == nil
	if !nodeGone && !r.in.lasted(m.Cordoned, bindTime) {
		m.BeginDrain()
		return
	}
	why := "it has been idle for " + r.in.IdleTime.String()
	if m.consolidating() {
		why = "its pods have moved to other nodes"
	}
	m.BeginDeletion()
	r.plan.notify(v1.EventTypeNormal, "ScaleDown", "Deleting machine %s, because %s", m.name, why)
}
