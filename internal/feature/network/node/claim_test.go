// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"testing"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clienttesting "k8s.io/client-go/testing"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func TestPodCIDRClaimsPerNodeAreBounded(t *testing.T) {
	for name, next := range map[string]func(host *report, claimed string, round int){
		"overlapping subnets": func(host *report, claimed string, _ int) { host.Subnets = append(host.Subnets, claimed) },
		"changing pod CIDRs": func(host *report, _ string, round int) {
			host.PodCidrs = []string{"10.251.0.0/24", "10.251.1.0/24", "10.251.2.0/24", "10.251.3.0/24"}[round%4:][:1]
		},
	} {
		client, host := cluster(), &report{}
		for round := range 8 {
			c, err := claimBlocks(t.Context(), client, node("a", "1"), &Settings{Pool: smallPool}, host)
			if err == nil {
				next(host, c.blocks[0].String(), round)
			} else if !errdefs.IsResourceExhausted(err) {
				t.Fatalf("%s: %v", name, err)
			}
		}
		leases, err := client.CoordinationV1().Leases(v1.NamespaceNodeLease).List(t.Context(), metav1.ListOptions{})
		if err != nil || len(leases.Items) != 2 {
			t.Errorf("%s: the Node holds %d Leases, want 2: %v", name, len(leases.Items), err)
		}
		if _, err := claimBlocks(t.Context(), client, node("a", "1"), &Settings{Pool: prefixes("10.252.0.0/16")}, host); err != nil {
			t.Errorf("%s: after a change of the pool: %v", name, err)
		}
	}
}

func TestPodCIDRClaimIsVerifiedByName(t *testing.T) {
	client, own, settings := cluster(), node("a", "1"), &Settings{Pool: smallPool}
	c, err := claimBlocks(t.Context(), client, own, settings, &report{})
	if err != nil {
		t.Fatal(err)
	}
	host := &report{PodCidrs: networkpb.Strings(c.blocks)}
	requireValid := func(when string, node *v1.Node, host *report, want bool) {
		t.Helper()
		if valid, err := c.verify(t.Context(), client, node, settings, host); valid != want || err != nil {
			t.Errorf("%s, the claim's validity is %t, want %t: %v", when, valid, want, err)
		}
	}
	client.ClearActions()
	requireValid("without a change", own, host, true)
	for _, action := range client.Actions() {
		if list, ok := action.(clienttesting.ListAction); ok && action.Matches("list", "leases") && list.GetListRestrictions().Fields.Empty() {
			t.Errorf("the verification lists other Nodes' Leases: %+v", action)
		}
	}
	requireValid("for a new Node of the same name", node("a", "2"), host, false)
	requireValid("with other CIDRs on the host", own, &report{PodCidrs: []string{"10.9.0.0/24"}}, false)
	if err := client.CoordinationV1().Leases(v1.NamespaceNodeLease).Delete(t.Context(), networkpb.LeaseName(c.blocks[0]), metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	requireValid("without the Lease", own, host, false)
}

func TestPodCIDRClaimAvoidsOtherNodesCIDRs(t *testing.T) {
	for _, reported := range []string{"", "10.251.0.0/24", "10.251.1.0/24", "10.251.2.0/24", "10.251.3.7/24"} {
		client, fixed := cluster("10.251.2.0/24"), node("fixed", "2")
		fixed.Annotations = map[string]string{networkpb.AnnotationPeer: `{"version":1,"podCIDRs":["10.251.0.0/23"]}`}
		if err := client.Tracker().Add(fixed); err != nil {
			t.Fatal(err)
		}
		c := mustClaim(t, client, node("a", "1"), &report{PodCidrs: []string{reported}})
		if !slices.Equal(networkpb.Strings(c.blocks), []string{"10.251.3.0/24"}) {
			t.Errorf("the host reports %q: blocks = %v, want the only free one", reported, c.blocks)
		}
	}
}
