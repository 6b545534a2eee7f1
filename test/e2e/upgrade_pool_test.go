// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestUpgradeOfAPool lets the last release write a pool's Secret and Leases and its hosts' identities. It replaces the pool's pods and
// hosts one at a time, so that pods of each version serve hosts of each version, and then rolls them back.
func TestUpgradeOfAPool(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	current, old := require(t).binary, requireRelease(t, lastRelease)
	f := &fleetTest{cluster: testbed.StartT(t, testbed.Options{})}
	f.client = f.cluster.Client()
	var err error
	f.Pool, err = fleet.Start(t.Context(), f.cluster, fleet.Options{Binary: old, Size: 2, ReleaseAfter: time.Hour})
	must(t, err)
	t.Cleanup(f.Close)
	hosts, err := f.AddHosts(t.Context(), 3, testbed.HostOptions{})
	must(t, err)
	f.members, f.spare = hosts[:2], hosts[2]
	f.invitation, err = f.Invitation(t.Context(), time.Hour)
	must(t, err)
	must(t, f.JoinAll(t.Context(), f.members, f.invitation))
	f.startPods(t, f.members...)

	f.SetBinary(current)
	f.replaceEachProcess(t)
	// The host leaves with the identity from the release, and its successor joins with the release's token.
	f.leave(t)
	f.SetBinary(old)
	f.replaceEachProcess(t)
}

// replaceEachProcess restarts the pod of the first member, both hosts, and then the pod of the second member.
func (f *fleetTest) replaceEachProcess(t *testing.T) {
	t.Helper()
	before := f.slotStates(t)
	check := func() {
		t.Helper()
		f.requireSlotStates(t, before)
		must(t, fleet.Await(t.Context(), f.members, func(h *fleet.Host) error {
			_, err := f.cluster.Kubectl(t.Context(), "exec", h.Name(), "--", "sh", "-c", connectToAPIServer)
			return errors.Join(err, f.Pods[h.Slot].Ready(t.Context()))
		}))
	}
	replacePod := func(h *fleet.Host) {
		t.Helper()
		must(t, f.Pods[h.Slot].Stop(t.Context()))
		must(t, f.Pods[h.Slot].Start(t.Context()))
		check()
	}
	replacePod(f.members[0])
	for _, h := range f.members {
		must(t, h.Process.Stop(t.Context()))
		must(t, h.Connect(t.Context()))
	}
	check()
	replacePod(f.members[1])
}
