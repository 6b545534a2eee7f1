// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/fleet"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestUpgradeOfAPool lets the last release write a pool's Secret and Leases and its hosts' identities, with a token that has uses and
// labels, and with the record of a revoked host.
func TestUpgradeOfAPool(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	testUpgradeOfAPool(t, require(t).binary, requireRelease(t, lastRelease))
}

func testUpgradeOfAPool(t *testing.T, current, old string) {
	// The token admits the revoked host, both members and the spare host.
	f, others := startReleasedPool(t, old, 2, "--uses=4", "--labels=rack=r7")
	revoked, surplus := others[0], others[1]
	must(t, f.JoinAll(t.Context(), []*fleet.Host{revoked}, f.invitation))
	f.startPods(t, revoked)
	must(t, revoked.Process.Kill())
	_, err := f.Token(t.Context(), "revoke", revoked.Node())
	must(t, err)
	must(t, fleet.Await(t.Context(), []*fleet.Host{revoked}, func(h *fleet.Host) error { return f.isFree(t.Context(), h.Slot) }))
	f.joinMembers(t)

	requireToken := func() {
		t.Helper()
		if err := surplus.Join(t.Context(), f.invitation); err == nil || !strings.Contains(err.Error(), "no uses left") {
			t.Errorf("a fifth join returned %v, want a token without uses", err)
		}
		for _, h := range f.members {
			node, err := f.client.CoreV1().Nodes().Get(t.Context(), h.Node(), metav1.GetOptions{})
			must(t, err)
			if node.Labels["rack"] != "r7" {
				t.Errorf("the Node of %s has the labels %v, want the token's", h.Name(), node.Labels)
			}
		}
	}
	f.upgradeAndRollBack(t, current, old, func() {
		requireToken()
		// Every pod that saw the revocation has been replaced, so only the record can make the host remove its pods.
		must(t, revoked.Connect(t.Context()))
		awaitLog(t, revoked.Process, "Removed the pods of the former node")
		must(t, revoked.Process.Kill())
	})
	requireToken()
}

// startReleasedPool starts a pool of two slots with the binary of a release, and creates its token with the given flags. No host has
// joined yet. The result has as many further hosts as requested.
func startReleasedPool(t *testing.T, old string, further int, tokenFlags ...string) (*fleetTest, []*fleet.Host) {
	t.Helper()
	f := &fleetTest{cluster: testbed.StartT(t, testbed.Options{})}
	f.client = f.cluster.Client()
	var err error
	f.Pool, err = fleet.Start(t.Context(), f.cluster, fleet.Options{Binary: old, Size: 2, ReleaseAfter: time.Hour})
	must(t, err)
	t.Cleanup(f.Close)
	hosts, err := f.AddHosts(t.Context(), 3+further, testbed.HostOptions{})
	must(t, err)
	f.members, f.spare = hosts[:2], hosts[2]
	f.invitation, err = f.Invitation(t.Context(), time.Hour, tokenFlags...)
	must(t, err)
	return f, hosts[3:]
}

func (f *fleetTest) joinMembers(t *testing.T) {
	t.Helper()
	must(t, f.JoinAll(t.Context(), f.members, f.invitation))
	f.startPods(t, f.members...)
}

// upgradeAndRollBack replaces the pool's pods and hosts one at a time, so that pods of each version serve hosts of each version. It
// calls upgraded before the rollback.
func (f *fleetTest) upgradeAndRollBack(t *testing.T, current, old string, upgraded func()) {
	t.Helper()
	f.SetBinary(current)
	f.replaceEachProcess(t)
	// The host leaves with the identity from the release, and its successor joins with the release's token.
	f.leave(t)
	upgraded()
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
