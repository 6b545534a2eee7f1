// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"

	v1 "k8s.io/api/core/v1"
)

// removable reports whether a machine has been idle for long enough or emptied by a consolidation, and nothing protects it.
func (d *decision) removable(name string) bool {
	m, view := d.machines[name], d.members[name]
	// The removal waits until trackUnlisted knows whether the list misses the machine, which a call of delete would miss too.
	doubted := view.connected() && !d.listed[name] && !m.Unlisted
	// The deletion of a disconnected machine that the list has only begun to omit could miss it in the same way.
	doubted = doubted || !view.connected() && !m.Missing.IsZero() && !m.Unlisted && !d.lasted(m.Missing, vanishTime)
	// After a failed consolidation, the evicted pod may have to return.
	unused := m.emptied(view) || m.Move.Started.IsZero() && d.lasted(m.Idle, d.IdleTime)
	return m.Settled && unused && !m.protected() && !d.unverified(name) && !view.blocksRollout() && !doubted
}

// scaleDown drains and deletes the machines that are idle or whose pods fit elsewhere, except those in needed.
func (d *decision) scaleDown(needed map[string]bool) {
	d.consolidate(needed)
	consolidating := d.count(func(m machine, _ member) bool { return m.consolidating() }) > 0
	spare := d.count(func(m machine, view member) bool { return m.Phase != deleting && view.ready() }) - d.Min
	// The minimum keeps the oldest machines, which have the images, and not a probe.
	newestFirst := slices.Clone(d.names)
	slices.SortStableFunc(newestFirst, func(a, b string) int { return d.machines[b].Created.Compare(d.machines[a].Created) })
	for _, name := range newestFirst {
		m, view := d.machines[name], d.members[name]
		if m.Phase == deleting || m.consolidating() && (!m.emptied(view) || d.unverified(name)) {
			continue
		}
		switch {
		case needed[name]:
			m.cancelDrain()
		case d.surplus(name, spare) && d.removable(name):
			d.retire(name, &m)
			if view.ready() {
				spare--
			}
		case consolidating && !m.consolidating() && view.connected() && !d.stays(name):
			m.beginDrain() // the scheduler would prefer this empty node for the evicted pods
		default:
			m.cancelDrain()
		}
		d.machines[name] = m
	}
}

// surplus reports whether the minimum can do without a machine, given the number of Ready nodes above it. A node that is not Ready does
// not count toward the minimum. It is replaced only after the idle time, as its link may return.
func (d *decision) surplus(name string, spare int) bool {
	return spare > 0 || !d.members[name].ready() && (spare == 0 || d.lasted(d.machines[name].NotReady, d.IdleTime))
}

// retire drains a removable machine, and deletes it once no binding can be in flight.
func (d *decision) retire(name string, m *machine) {
	if nodeGone := m.Phase == draining && d.members[name].node == nil; !nodeGone && !d.lasted(m.Cordoned, bindTime) {
		m.beginDrain()
		return
	}
	why := "it has been idle for " + d.IdleTime.String()
	if m.consolidating() {
		why = "its pods have moved to other nodes"
	}
	d.notify(v1.EventTypeNormal, "ScaleDown", "Deleting machine %s, because %s", name, why)
	m.beginDeletion()
}
