// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"testing"
	"time"
)

// overdueWorld returns a pool whose first machine has been absent for releaseAfter, with a pod that tolerates that.
func overdueWorld(t *testing.T) (w *world, name string) {
	w, machines := fleetWorld(t, 3)
	w.evicts = false
	machines[0].offline = w.now.Add(1000 * time.Hour)
	w.run(Period)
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

// An unlisted machine does not count toward the pause, which therefore ends.
func TestBriefOmissionDuringAnOutageDeletesNoOverdueMachine(t *testing.T) {
	w, machines := fleetWorld(t, 1)
	m := machines[0]
	w.evicts = false
	w.outage = w.now.Add(time.Hour)
	w.run(time.Minute)
	m.overdue = true
	m.omitted = w.now.Add(vanishTime - Period)
	w.run(2 * vanishTime)
	if !m.gone.IsZero() || !m.node {
		t.Errorf("the machine is %+v\n%s", m, w.stored)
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
