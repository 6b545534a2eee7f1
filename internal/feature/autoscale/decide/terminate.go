// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

// terminator plans the cordons, evictions and deletions that the machines' stored phases require, so that interrupted actions are retried.
// It changes no phase, and drops the record of a machine that is gone.
type terminator struct {
	*decision
}

// planEffects plans the cordon of draining machines and the removal of deleting ones. It also plans the removal of the
// autoscaler's cordons and taints that are no longer needed.
func (t *terminator) planEffects() {
	evictor := shutdownEvictor{now: t.in.Now, plan: t.plan}
	keepsCordon := map[string]bool{}
	for _, m := range slices.Clone(t.machines.all) { // iterates over a copy, because the loop removes machines
		node := m.view.Node
		if m.Phase != state.Running && node != nil {
			keepsCordon[node.Name] = true
		}
		if m.Phase != state.Deleting {
			evictor.cancel(m)
		}
		switch m.Phase {
		case state.Draining:
			t.plan.Next = ShortPeriod
			if node != nil && !node.Spec.Unschedulable {
				t.plan.Cordon = append(t.plan.Cordon, node.Name)
			}
		case state.Deleting:
			switch {
			case t.in.inFlight(m):
			case m.Protected() && !m.Deleted:
				t.forget(m)
			default:
				t.continueDeletion(m, evictor)
			}
		}
	}
	t.plan.Uncordon = slices.DeleteFunc(slices.Clone(t.in.Cordoned), func(node string) bool { return keepsCordon[node] })
	if t.in.DeleteLocalVolumes {
		t.plan.Reuse = t.in.Kept
	}
}

// forget frees the pool slot and drops the record of a deletion-protected machine that the driver no longer lists. It does not delete the
// machine, because the driver's list may be wrong.
func (t *terminator) forget(m *poolMachine) {
	if m.view.Token || len(m.view.Claims) > 0 {
		t.plan.Free = append(t.plan.Free, m.name)
		return
	}
	t.drop(m)
}

// continueDeletion repeats the removal of a machine, or drops its record once the machine is gone for good.
func (t *terminator) continueDeletion(m *poolMachine, evictor shutdownEvictor) {
	remains := t.in.Listed[m.name] || m.view.Token || len(m.view.Claims) > 0
	// If the driver failed to list the machine while it ran, neither its list nor a successful delete proves it gone, so the record stays.
	if m.Unlisted && m.Deleted && !remains {
		return
	}
	// A failed delete is retried only after its backoff.
	if t.in.Now.Before(m.Delete.Until) {
		t.freeVanished(m)
		return
	}
	// The record is dropped only after a successful delete that began when no delayed creation could still produce the machine.
	if !remains && t.in.State.Machines[m.name].Appears.IsZero() && t.in.Results[m.name] == Deleted {
		t.drop(m)
		return
	}
	// The deletion waits while this machine may be the host of a Node that has pods, but whose slot claim is lost.
	if t.in.mayBeInUse(m.view) && !m.Deleted {
		return
	}
	// The failure of a running machine was seen in the informers' caches. The next step reads its Node and pods, and may reconsider.
	if m.view.NodeName != "" && t.in.State.Machines[m.name].Phase == state.Running {
		t.plan.Next = ShortPeriod
		return
	}
	waitingForPods := evictor.shutDown(m)
	if waitingForPods {
		return
	}
	if t.mayRunPods(m) {
		t.fence(m)
		return
	}
	// If the machine is already deleted but a delayed creation may still produce it, the final delete waits until that is impossible.
	mayAppear := !m.Appears.IsZero()
	if remains || !mayAppear || !m.Deleted {
		t.plan.Remove = append(t.plan.Remove, m.name)
	}
}

// mayRunPods reports whether a machine with a slot has failed, but is not gone. It cannot confirm that its pods have stopped, so a free
// slot would let them run twice.
func (t *terminator) mayRunPods(m *poolMachine) bool {
	gone := m.vanished || m.Deleted && !t.in.Listed[m.name]
	return len(m.view.Claims) > 0 && !m.view.connected() && !gone
}

// fence plans the deletion of a machine that keeps its slot. It waits while the Node is Ready, because the slot's Lease shows the return of
// a host only later.
func (t *terminator) fence(m *poolMachine) {
	if !m.view.ready() {
		t.plan.Fence = append(t.plan.Fence, m.name)
	}
}

// freeVanished frees the slot of a machine that is gone, without a call of delete.
func (t *terminator) freeVanished(m *poolMachine) {
	if m.vanished && len(m.view.Claims) > 0 {
		t.plan.Free = append(t.plan.Free, m.name)
	}
}

func (t *terminator) drop(m *poolMachine) {
	t.machines.drop(m.name)
	t.verifier.forget(m.name)
}
