// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import "slices"

// terminator derives the effects from the phases, so that a later step repeats any that were interrupted. It changes no phase, and
// drops the record of a machine that is gone.
type terminator struct {
	in       *snapshot
	machines *machineSet
	verifier *verifier
	plan     *plan
}

// planEffects plans the cordons, the releases and the calls of delete, and undoes the cordons and taints that no phase calls for.
func (t *terminator) planEffects() {
	evictor := shutdownEvictor{now: t.in.now, plan: t.plan}
	keepsCordon := map[string]bool{}
	for _, m := range slices.Clone(t.machines.all) { // the loop drops records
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

// forget frees the slot and drops the record of a protected machine that has vanished. It calls no delete, because the list may be wrong.
func (t *terminator) forget(m *poolMachine) {
	if m.view.token || len(m.view.claims) > 0 {
		t.plan.release = append(t.plan.release, m.name)
		return
	}
	t.drop(m)
}

// continueDeletion repeats the removal of a machine, or drops its record once the machine is gone for good.
func (t *terminator) continueDeletion(m *poolMachine, evictor shutdownEvictor) {
	remains := t.in.listed[m.name] || m.view.token || len(m.view.claims) > 0
	// Neither the list nor a successful delete proves that an unlisted machine is gone, so its record stays.
	if m.Unlisted && m.Deleted && !remains {
		return
	}
	// A failed delete is retried only after its backoff.
	if t.in.now.Before(m.Delete.Until) {
		return
	}
	// Only a call of delete that began when the machine could no longer appear is final.
	if !remains && t.in.state.Machines[m.name].Appears.IsZero() && t.in.results[m.name] == deleted {
		t.drop(m)
		return
	}
	// The machine may run the pods of a Node whose claim is lost.
	if t.in.mayBeInUse(m.view) && !m.Deleted {
		return
	}
	waitingForPods := evictor.shutDown(m)
	if waitingForPods {
		return
	}
	// If the machine is deleted and nothing of it remains, the final delete waits until the machine can no longer appear.
	mayAppear := !m.Appears.IsZero()
	if remains || !mayAppear || !m.Deleted {
		t.plan.remove = append(t.plan.remove, m.name)
	}
}

func (t *terminator) drop(m *poolMachine) {
	t.machines.drop(m.name)
	t.verifier.forget(m.name)
}
