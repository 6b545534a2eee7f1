// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import "time"

// phase is the stage of a machine's life. The effects of a step follow from the stored phases, so a change of phase is what cordons a
// node or deletes a machine. Only the transitions in this file assign it.
//
//	            beginDrain, beginConsolidation
//	newMachine ──▶ running ───────────────────▶ draining
//	               │  ▲  ▲                        │  │
//	               │  │  └────────────────────────┘  │
//	               │  │   cancelDrain,               │
//	               │  │   cancelConsolidation,       │
//	               │  │   failConsolidation          │
//	 beginDeletion │  │ cancelDeletion               │ beginDeletion
//	               ▼  │                              │
//	              deleting ◀─────────────────────────┘
//
// A working machine is deleted only after a drain, and a failed one in any phase. Only cancelDeletion leaves the phase deleting: the
// other transitions ignore a machine that is being deleted. A record ends in that phase, when its machine is gone.
//
// A transition may be repeated, and treats an unknown stored phase like running. Its caller reports the reason as an event.
type phase string

const (
	// running means that the machine boots or works, without a cordon of the autoscaler.
	running phase = "running"
	// draining means that the node is being cordoned, and then checked again or emptied by a consolidation.
	draining phase = "draining"
	// deleting means that the remaining pods are evicted, the slot is freed and the driver's delete is called.
	deleting phase = "deleting"
)

// newMachine returns the initial record of a machine, which the driver may not have created yet.
func newMachine(now time.Time, driverTimeout time.Duration) machine {
	return machine{Phase: running, Created: now, Appears: now.Add(driverTimeout + listLag)}
}

// beginDrain cordons an idle machine.
func (m *machine) beginDrain() {
	if m.Phase == deleting {
		return
	}
	m.Phase = draining
}

// cancelDrain uncordons a machine. It forgets the time of the cordon, so that the next drain waits for the bindings in flight again.
func (m *machine) cancelDrain() {
	if m.Phase == deleting {
		return
	}
	m.Phase = running
	m.Cordoned = time.Time{}
}

// beginConsolidation cordons a busy machine, whose pods are then evicted.
func (m *machine) beginConsolidation(now time.Time) {
	if m.Phase == deleting {
		return
	}
	m.beginDrain()
	m.Move = consolidation{Started: now, Progress: now}
}

// cancelConsolidation uncordons a machine and forgets its consolidation, without a backoff.
func (m *machine) cancelConsolidation() {
	if m.Phase == deleting {
		return
	}
	m.cancelDrain()
	m.Move = consolidation{}
}

// failConsolidation uncordons a machine and delays its next consolidation. The failed one stays on record while evicted pods may return.
func (m *machine) failConsolidation(now time.Time) {
	if m.Phase == deleting {
		return
	}
	m.cancelDrain()
	m.Move.Ended = now
	m.Moves = m.Moves.fail(now, consolidationBackoff, maxConsolidationBackoff)
}

// beginDeletion deletes a machine that has been drained or has failed.
func (m *machine) beginDeletion() {
	m.Phase = deleting
}

// cancelDeletion keeps a machine that has turned out to be in use or protected. It clears Deleted, because any earlier
// delete by the driver evidently had no effect.
func (m *machine) cancelDeletion() {
	if m.Phase != deleting {
		return
	}
	m.Phase = running
	m.Deleted = false
}
