// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

func (m *member) cordon() {
	node := m.Node()
	node.Spec.Unschedulable = true
	_, err := m.fleet.client.CoreV1().Nodes().Update(m.fleet.t.Context(), node, metav1.UpdateOptions{})
	must(m.fleet.t, err)
}

func (f *fleet) wantUploads(want int) {
	f.t.Helper()
	got := 0
	for _, m := range f.members {
		got += m.uploads
	}
	if got != want {
		f.t.Fatalf("the hosts had %d uploads, want %d", got, want)
	}
}

func TestMissingCanaryIsReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*member)
		want upgrade.State
	}{
		"it stays offline":     {func(*member) {}, upgrade.Failed},
		"its node restarts":    {func(m *member) { m.start("v2") }, upgrade.Failed},
		"its slot is released": {func(m *member) { m.process = nil }, upgrade.Current},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, first := newSoakingFleet(t, 3)
				first.connect(false)
				f.run(stepPeriod)
				c.then(first)
				f.run(time.Minute)
				f.wantNoFollower()
				f.run(defaultSoakTime)
				f.wantUploads(2)
				f.run(3 * time.Minute)
				f.want(c.want, upgrade.Current, upgrade.Current)
			})
		})
	}
}

// loseUpgradedHosts runs the fleet for a time, and disconnects each host soon after its upgrade.
func (f *fleet) loseUpgradedHosts(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		f.run(30 * time.Second)
		for _, m := range f.members {
			if !m.down && m.process.rollout.lock.Phase == soaking {
				m.connect(false)
			}
		}
	}
}

func TestEachFurtherMissingHostStopsTheRolloutForLonger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 4, 4)
		f.editLease(func(a map[string]string) { delete(a, annotationSoakTime) })
		f.loseUpgradedHosts(12 * time.Minute)
		f.want(upgrade.Failed, upgrade.Failed, upgrade.Stopped, upgrade.Stopped)
		f.members[3].wantMessage("edge-0, edge-1")
		f.loseUpgradedHosts(40 * time.Minute)
		f.wantUploads(3)
		f.run(10 * time.Minute)
		f.want(upgrade.Failed, upgrade.Failed, upgrade.Failed, upgrade.Current)
	})
}

func TestDrainedHostsAreNotMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 4, 1)
		f.editLease(func(a map[string]string) { delete(a, annotationSoakTime) })
		for _, m := range f.members {
			m.cordon()
		}
		f.loseUpgradedHosts(4 * time.Minute)
		f.want(upgrade.Current, upgrade.Current, upgrade.Current, upgrade.Current)
	})
}

func TestRelease04LocksOfRemovedNodesDelayAndProveNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 2, 2)
		f.editLease(func(a map[string]string) {
			a[annotationSoakTime] = "5m"
			a[annotationRecord] = `{"version":"1","turns":{
				"a":{"target":"v2","phase":"unhealthy","expires":"1999-12-01T00:00:00Z","until":"1999-12-01T00:30:00Z"},
				"b":{"target":"v2","phase":"restarting","expires":"1999-12-01T00:00:00Z"},
				"c":{"target":"v2","phase":"unhealthy","expires":"1999-12-31T23:59:00Z"},
				"d":{"target":"v2","phase":"healthy","until":"1999-12-01T00:30:00Z"}}}`
		})
		f.run(time.Minute)
		f.want(upgrade.Current, upgrade.Waiting)
	})
}
