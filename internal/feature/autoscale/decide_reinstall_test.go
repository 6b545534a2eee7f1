// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"testing"
	"time"
)

const forever = 1000 * time.Hour

// installedWorld returns a full pool whose state names its installation.
func installedWorld(t *testing.T, n int) (w *world, machines []*vm) {
	w, machines = fleetWorld(t, n)
	w.Max, w.installation = n, installation{ConfigMap: "state", Deployment: "first"}
	w.run(time.Minute)
	return w, machines
}

// putBack installs the pool again after it has been removed for some time.
func (w *world) putBack(after time.Duration) {
	w.advance(after)
	w.installation.Deployment += "-again"
	w.restart()
}

// shutDown stops a machine, which the driver still lists. To the new pod of its slot, its host looks like another cluster's.
func (m *vm) shutDown() { m.foreign = true }

func TestMachineThatShutDownIsReplacedWhenThePoolIsPutBack(t *testing.T) {
	for name, c := range map[string]struct {
		machines, max int
		change        func(*world, *vm)
	}{
		"the pool is full":          {machines: 2, max: 2},
		"the pool has room":         {machines: 1, max: 3},
		"the version has changed":   {machines: 1, max: 1, change: func(_ *world, m *vm) { m.awaited = true }},
		"the cloud has deleted it":  {machines: 2, max: 2, change: (*world).destroy},
		"its slot's Lease is empty": {machines: 1, max: 1, change: func(w *world, m *vm) { m.claimLost = w.now.Add(forever) }},
	} {
		t.Run(name, func(t *testing.T) {
			w, machines := installedWorld(t, c.machines)
			w.Max = c.max
			for _, m := range machines {
				m.shutDown()
				if c.change != nil {
					c.change(w, m)
				}
			}
			w.putBack(25 * time.Hour)
			w.run(time.Minute)
			w.restart()
			w.run(20 * time.Minute)
			w.expect("after the replacement", c.machines, 0)
			for _, m := range machines {
				if m.gone.IsZero() {
					t.Errorf("a stopped machine remains\n%s", w.stored)
				}
			}
		})
	}
}

func TestMachineThatReturnsToAPoolThatIsPutBackIsKeptInALaterOutage(t *testing.T) {
	w, _ := installedWorld(t, 2)
	w.outage = w.now.Add(time.Hour + w.JoinTimeout/2)
	w.putBack(time.Hour)
	w.run(time.Hour)
	w.expect("after the return", 2, 0)
	w.outage = w.now.Add(time.Hour)
	w.run(2 * time.Hour)
	w.expectCalls("after the outage", 2, 0)
}

func TestMachineThatWasLinkedButBrokenIsReplacedWhenThePoolIsPutBack(t *testing.T) {
	for name, fail := range map[string]func(*vm){
		"its Node was NotReady": func(m *vm) { m.hung = true },
		"its Node was blocked":  func(m *vm) { m.blocked = true },
	} {
		t.Run(name, func(t *testing.T) {
			w, machines := installedWorld(t, 1)
			fail(machines[0])
			w.run(30 * time.Second)
			machines[0].shutDown()
			w.putBack(time.Hour)
			w.run(time.Hour)
			w.expect("after the replacement", 1, 0)
			w.expectCalls("after the replacement", 2, 1)
		})
	}
}

func TestPauseOutlastsANewDeployment(t *testing.T) {
	for name, limit := range map[string]int{"the pool is full": 2, "test machines fail to join": 3} {
		t.Run(name, func(t *testing.T) {
			w, machines := installedWorld(t, 2)
			w.Max, w.evicts, w.outage = limit, true, w.now.Add(2*time.Hour)
			w.run(10 * time.Minute)
			w.putBack(time.Minute)
			w.run(3 * time.Hour)
			for _, m := range machines {
				if !m.gone.IsZero() {
					t.Errorf("a machine was deleted because of the outage\n%s", w.stored)
				}
			}
		})
	}
}

func TestPoolThatIsPutBackKeepsAProtectedMachine(t *testing.T) {
	w, machines := installedWorld(t, 1)
	machines[0].volume = true
	machines[0].shutDown()
	w.putBack(time.Hour)
	w.run(time.Hour)
	w.expectCalls("after the timeout", 1, 0)
	w.expectReason(w.alive()[0], "PersistentVolume")
}

func TestRestoredCopyDoesNotCountAsAPoolThatIsPutBack(t *testing.T) {
	for name, restored := range map[string]installation{
		"from a snapshot of etcd": {ConfigMap: "state", Deployment: "first"},
		"object by object":        {ConfigMap: "copy", Deployment: "copy"},
		"without the permission":  {},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := installedWorld(t, 2)
			backup := w.stored
			w.run(time.Hour)
			c := w.restoredCopy(backup, w.alive())
			c.installation = restored
			c.run(time.Hour)
			c.putBack(time.Hour)
			c.run(time.Hour)
			c.expectCalls("in the copy", 0, 0)
		})
	}
}
