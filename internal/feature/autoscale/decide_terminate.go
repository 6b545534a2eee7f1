// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import "slices"

// terminator plans the cordons, evictions and deletions that the machines' stored phases require, so that interrupted actions are retried.
// It changes no phase, and drops the record of a machine that is gone.
type terminator struct {
	in       *snapshot
	machines *machineSet
	verifier *verifier
	plan     *plan
}

// planEffects plans the cordon of draining machines and the removal of deleting ones. It also plans the removal of the
// autoscaler's cordons and taints that are no longer needed.
func (t *terminator) planEffects() {
	evictor := shutdownEvictor{now: t.in.now, plan: t.plan}
	keepsCordon := map[string]bool{}
	for _, m := range slices.Clone(t.machines.all) { // iterates over a copy, because the loop removes machines
		node := m.view.node
		if m.Phase != running && node != nil {
			keepsCordon[node.Name] = true
		}
		if m.Phase != deleting {
			evictor.cancel(m)
		}
		switch m.Phase {
		case draining:
			t.plan.next = shortPeriod
			if node != nil && !node.Spec.Unschedulable {
				t.plan.cordon = append(t.plan.cordon, node.Name)
			}
		case deleting:
			if m.protected() && !m.Deleted {
				t.forget(m)
			} else {
				t.continueDeletion(m, evictor)
			}
		}
	}
	t.plan.uncordon = slices.DeleteFunc(slices.Clone(t.in.cordoned), func(node string) bool { return keepsCordon[node] })
	if t.in.DeleteLocalVolumes {
		t.plan.reuse = t.in.kept
	}
}

// forget frees the pool slot and drops the record of a deletion-protected machine that the driver no longer lists. It does not delete the
// machine, because the driver's list may be wrong.
func (t *terminator) forget(m *poolMachine) {
	if m.view.token || len(m.view.claims) > 0 {
		t.plan.free = append(t.plan.free, m.name)
		return
	}
	t.drop(m)
}

// continueDeletion repeats the removal of a machine, or drops its record once the machine is gone for good.
func (t *terminator) continueDeletion(m *poolMachine, evictor shutdownEvictor) {
	remains := t.in.listed[m.name] || m.view.token || len(m.view.claims) > 0
	// If the driver failed to list the machine while it ran, neither its list nor a successful delete proves it gone, so the record stays.
	if m.Unlisted && m.Deleted && !remains {
		return
	}
	// A failed delete is retried only after its backoff.
	if t.in.now.Before(m.Delete.Until) {
		t.freeVanished(m)
		return
	}
	// The record is dropped only after a successful delete that began when no delayed creation could still produce the machine.
	if !remains && t.in.state.Machines[m.name].Appears.IsZero() && t.in.results[m.name] == deleted {
		t.drop(m)
		return
	}
	// The deletion waits while this machine may be the host of a Node that has pods, but whose slot claim is lost.
	if t.in.mayBeInUse(m.view) && !m.Deleted {
		return
	}
	// The failure of a running machine was seen in the informers' caches. The next step reads its Node and pods, and may reconsider.
	if m.view.nodeName != "" && t.in.state.Machines[m.name].Phase == running {
		t.plan.next = shortPeriod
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
		t.plan.remove = append(t.plan.remove, m.name)
	}
}

// mayRunPods reports whether a machine with a slot has failed, but is not gone. It cannot confirm that its pods have stopped, so a free
// slot would let them run twice.
func (t *terminator) mayRunPods(m *poolMachine) bool {
	gone := m.vanished || m.Deleted && !t.in.listed[m.name]
	return len(m.view.claims) > 0 && !m.view.connected() && !gone
}

// fence plans the deletion of a machine that keeps its slot. It waits while the Node is Ready, because the slot's Lease shows the return of
// a host only later.
func (t *terminator) fence(m *poolMachine) {
	if !m.view.ready() {
		t.plan.fence = append(t.plan.fence, m.name)
	}
}

// freeVanished frees the slot of a machine that is gone, without a call of delete.
func (t *terminator) freeVanished(m *poolMachine) {
	if m.vanished && len(m.view.claims) > 0 {
		t.plan.free = append(t.plan.free, m.name)
	}
}

func (t *terminator) drop(m *poolMachine) {
	t.machines.drop(m.name)
	t.verifier.forget(m.name)
}
