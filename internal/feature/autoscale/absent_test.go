// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

// absentMachineRig returns a pool whose machine runs a pod that is never evicted, and has lost its link. A manual host prevents a pause.
func absentMachineRig(t *testing.T) *rig {
	r := newRig(t).started()
	r.addPod()
	r.stepAfter(0)
	r.join(0, r.tokenID(r.machines()[0]))
	r.join(1, "manual")
	pod := pendingPod("web", "1", r.clock.Now())
	pod.Spec.NodeName, pod.Status = "burst-0", v1.PodStatus{Phase: v1.PodRunning}
	_, err := r.api.CoreV1().Pods("app").Update(t.Context(), pod, metav1.UpdateOptions{})
	r.must(err)
	r.eventually("the pod is bound", func() bool { _, pending := r.watches.cluster(); return len(pending) == 0 })
	r.stepAfter(period)

	node, err := r.api.CoreV1().Nodes().Get(t.Context(), "burst-0", metav1.GetOptions{})
	r.must(err)
	node.Status.Conditions[0].Status = v1.ConditionUnknown
	_, err = r.api.CoreV1().Nodes().Update(t.Context(), node, metav1.UpdateOptions{})
	r.must(err)
	r.eventually("the Node is not Ready", func() bool {
		c, _ := r.watches.cluster()
		return !member{node: c.nodes[0]}.ready()
	})
	r.annotateFirstSlot("tombolo.dev/pool-absent", r.firstSlot().Claim.ID)
	return r
}

func (r *rig) firstSlot() poolstore.Slot {
	slot, err := r.store.Slot(r.t.Context(), 0)
	r.must(err)
	return slot
}

func (r *rig) annotateFirstSlot(key, value string) {
	leases := r.api.CoordinationV1().Leases("ns")
	lease, err := leases.Get(r.t.Context(), "state-0", metav1.GetOptions{})
	r.must(err)
	lease.Annotations[key] = value
	_, err = leases.Update(r.t.Context(), lease, metav1.UpdateOptions{})
	r.must(err)
}

// expectAfterSteps takes some steps that are apart by pause, and then checks the machine and its slot.
func (r *rig) expectAfterSteps(when string, pause time.Duration, exists, freed bool) {
	r.t.Helper()
	for range 5 {
		r.stepAfter(pause)
	}
	if machines, claim := r.machines(), r.firstSlot().Claim; (len(machines) > 0) != exists || (claim.Freed != "") != freed {
		r.t.Fatalf("%s, the machines are %v and the claim is freed as %q, want exists = %t and freed = %t",
			when, machines, claim.Freed, exists, freed)
	}
}

func TestAbsentMachineIsDeletedBeforeItsSlotIsFreed(t *testing.T) {
	r := absentMachineRig(t)
	r.expectAfterSteps("before releaseAfter", time.Minute, true, false)
	if got := r.firstSlot().Protection; got != poolstore.Protected {
		t.Errorf("the slot has the protection %q, with which a pod of release 0.10 would release it", got)
	}

	failure := filepath.Join(r.dir, "fail-delete")
	r.must(os.WriteFile(failure, nil, 0o644))
	r.annotateFirstSlot("tombolo.dev/pool-overdue", r.firstSlot().Address)
	r.expectAfterSteps("while delete fails", time.Minute, true, false)
	r.awaitEvent("MachineAbsent", "releaseAfter")

	r.must(os.Remove(failure))
	r.expectAfterSteps("after delete", maxDeleteBackoff, false, true)
}

func TestMachineWhoseNodeIsReadyBeforeItsLeaseIsUpdatedIsKept(t *testing.T) {
	r := absentMachineRig(t)
	r.annotateFirstSlot("tombolo.dev/pool-overdue", r.firstSlot().Address)
	r.stepAfter(period)
	r.awaitEvent("MachineAbsent", "releaseAfter")
	node, err := r.api.CoreV1().Nodes().Get(t.Context(), "burst-0", metav1.GetOptions{})
	r.must(err)
	node.Status.Conditions = r.readyNow()
	_, err = r.api.CoreV1().Nodes().Update(t.Context(), node, metav1.UpdateOptions{})
	r.must(err)
	r.expectAfterSteps("after the host's return", shortPeriod, true, false)
}

// overdueWorld returns a pool whose first machine has been absent for releaseAfter, with a pod that tolerates that.
func overdueWorld(t *testing.T) (w *world, name string) {
	w, machines := fleetWorld(t, 3)
	w.evicts = false
	machines[0].offline = w.now.Add(1000 * time.Hour)
	w.run(period)
	machines[0].overdue = true
	return w, w.alive()[0]
}

func TestOverdueMachineIsKeptWithoutProof(t *testing.T) {
	for name, change := range map[string]func(*world, *vm){
		"annotation":   func(_ *world, m *vm) { m.protected = true },
		"volume":       func(_ *world, m *vm) { m.volume = true },
		"rollout":      func(_ *world, m *vm) { m.awaited = true },
		"failing list": func(w *world, _ *vm) { w.listFails = true },
		"pause":        func(w *world, _ *vm) { w.outage = w.now.Add(2 * time.Hour) },
		"no verification": func(w *world, m *vm) {
			m.foreign = true
			w.advance(2 * recentTime)
			w.restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, machine := overdueWorld(t)
			m := w.vms[machine]
			change(w, m)
			w.run(time.Hour)
			if !m.gone.IsZero() || !m.node {
				t.Errorf("the machine is %+v\n%s", m, w.stored)
			}
		})
	}
}

func TestOverdueMachineKeepsItsNodeWhileTheDriverListsIt(t *testing.T) {
	w, name := overdueWorld(t)
	m := w.vms[name]
	w.deleteMisses = true
	w.run(time.Hour)
	if w.deletes == 0 || !m.node {
		t.Fatalf("after %d calls of delete without effect, the machine is %+v", w.deletes, m)
	}
	w.deleteMisses = false
	w.run(5 * time.Minute)
	w.expect("after the deletion", 3, 0)
	if m.node || m.gone.IsZero() {
		t.Errorf("the machine is %+v", m)
	}
}

func TestVanishedMachineLosesItsNodeAlthoughDeleteFails(t *testing.T) {
	w, name := overdueWorld(t)
	m := w.vms[name]
	w.deleteFails = true
	w.run(35 * time.Minute) // the backoff outlasts vanishTime by now
	w.destroy(m)
	w.run(vanishTime + time.Minute)
	if m.node {
		t.Errorf("the machine still has its Node\n%s", w.stored)
	}
}

func TestOverdueMachineThatReturnsBeforeItsDeletionIsKept(t *testing.T) {
	w, name := overdueWorld(t)
	m := w.vms[name]
	w.deleteFails = true
	w.run(time.Minute)
	m.offline, w.deleteFails = w.now, false
	w.run(time.Hour)
	w.expectCalls("after the return", 3, 0)
}
