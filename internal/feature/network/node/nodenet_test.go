// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/containerd/errdefs"
	coordinationv1 "k8s.io/api/coordination/v1"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

type report = networkpb.InspectResponse

func TestDecide(t *testing.T) {
	const builtIn, external = networkpb.PodNetwork_POD_NETWORK_BUILT_IN, networkpb.PodNetwork_POD_NETWORK_EXTERNAL
	type outcome struct{ builtIn, noPodNetwork, cluster, unexpected bool }
	pool := []netip.Prefix{DefaultPool}
	for name, tc := range map[string]struct {
		settings Settings
		host     *report
		want     outcome
	}{
		"bare host":           {Settings{Mode: Auto, Pool: pool}, &report{}, outcome{builtIn: true, cluster: true}},
		"fixed CIDR":          {Settings{Mode: Auto, PodCIDRs: pool}, &report{}, outcome{builtIn: true, cluster: true}},
		"off":                 {Settings{Mode: Off, Pool: pool}, &report{CaptureProblem: "x"}, outcome{builtIn: true}},
		"no pool":             {Settings{Mode: On}, &report{}, outcome{noPodNetwork: true}},
		"installed, no pool":  {Settings{Mode: Auto}, &report{PodNetwork: builtIn}, outcome{builtIn: true, cluster: true}},
		"cannot install":      {Settings{Mode: On, Pool: pool}, &report{InstallProblem: "x"}, outcome{noPodNetwork: true}},
		"cannot capture":      {Settings{Mode: Auto, Pool: pool}, &report{CaptureProblem: "x"}, outcome{builtIn: true, unexpected: true}},
		"owner's CNI":         {Settings{Mode: Auto, Pool: pool}, &report{PodNetwork: external, CaptureProblem: "x"}, outcome{}},
		"owner's CNI with on": {Settings{Mode: On, Pool: pool}, &report{PodNetwork: external}, outcome{cluster: true}},
	} {
		d := tc.settings.Decide(tc.host)
		if got := (outcome{d.BuiltIn, d.NoPodNetwork != "", d.NoClusterNetwork == "", d.Unexpected}); got != tc.want {
			t.Errorf("%s: Decide() = %+v, want %+v", name, d, tc.want)
		}
	}
}

// smallPool has four blocks.
var smallPool = []netip.Prefix{netip.MustParsePrefix("10.251.0.0/22")}

func cluster(serviceCIDRs ...string) *fake.Clientset {
	return fake.NewSimpleClientset(&networkingv1.ServiceCIDR{Spec: networkingv1.ServiceCIDRSpec{CIDRs: serviceCIDRs}})
}

func node(name string, uid types.UID) *v1.Node {
	return &v1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, UID: uid}}
}

func mustClaim(t *testing.T, client *fake.Clientset, n *v1.Node, host *report) *claim {
	t.Helper()
	c, err := claimBlocks(t.Context(), client, n, &Settings{Pool: smallPool}, host)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestPodCIDRClaimsAreUniqueUntilThePoolIsExhausted(t *testing.T) {
	for _, racing := range []bool{false, true} {
		client := cluster()
		client.PrependReactor("list", "leases", func(clienttesting.Action) (bool, runtime.Object, error) {
			return racing, &coordinationv1.LeaseList{}, nil // racing nodes list before any of them creates a Lease
		})
		host := &report{PodCidrs: []string{"10.251.2.0/24"}} // as on hosts that were cloned from one image
		var blocks []string
		for _, name := range []string{"a", "b", "c", "d"} {
			blocks = append(blocks, networkpb.Strings(mustClaim(t, client, node(name, "1"), host).blocks)...)
		}
		slices.Sort(blocks)
		if !slices.Equal(blocks, []string{"10.251.0.0/24", "10.251.1.0/24", "10.251.2.0/24", "10.251.3.0/24"}) {
			t.Errorf("racing %t: blocks = %v, want each block once", racing, blocks)
		}
		if _, err := claimBlocks(t.Context(), client, node("e", "1"), &Settings{Pool: smallPool}, host); !errdefs.IsResourceExhausted(err) {
			t.Errorf("racing %t: got %v, want ResourceExhausted", racing, err)
		}
	}
}

func TestPodCIDRClaimKeepsItsBlock(t *testing.T) {
	for _, block := range []string{"10.251.0.0/24", "10.251.3.0/24"} {
		client := cluster()
		for _, step := range []struct {
			name string
			uid  types.UID
			host *report
		}{
			{"first claim", "1", &report{PodCidrs: []string{block}}},
			{"reinstalled host", "1", &report{}},
			{"recreated Node", "2", &report{PodCidrs: []string{block}}},
		} {
			c := mustClaim(t, client, node("a", step.uid), step.host)
			if !slices.Equal(networkpb.Strings(c.blocks), []string{block}) || c.inherited != (step.uid == "2") {
				t.Errorf("%s: blocks = %v, inherited = %t, want %s", step.name, c.blocks, c.inherited, block)
			}
		}
	}
}

func TestPodCIDRClaimAvoidsOverlaps(t *testing.T) {
	for _, name := range []string{"a", "b", "c", "d"} {
		host := &report{Subnets: []string{"10.251.3.128/25"}, PodCidrs: []string{"10.9.0.0/24"}}
		if c := mustClaim(t, cluster("10.251.0.0/23"), node(name, "1"), host); !slices.Equal(networkpb.Strings(c.blocks), []string{"10.251.2.0/24"}) {
			t.Errorf("node %s: blocks = %v, want the only free one", name, c.blocks)
		}
	}
}

func TestPodCIDRClaimAddsIPv6(t *testing.T) {
	client := cluster("10.96.0.0/12", "fd00:96::/112")
	if c := mustClaim(t, client, node("a", "1"), &report{Ipv6: true}); len(c.blocks) != 2 || c.blocks[1].Bits() != 64 || !defaultIPv6Pool.Overlaps(c.blocks[1]) {
		t.Errorf("blocks = %v, want a second one in %s", c.blocks, defaultIPv6Pool)
	}
	if c := mustClaim(t, client, node("b", "1"), &report{}); len(c.blocks) != 1 {
		t.Errorf("blocks = %v on a host without IPv6", c.blocks)
	}
}

func TestAffinity(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Unix(1e9, 0))
	d := NewDialer(func() []netip.Addr { return nil }, clk)
	both := []netip.AddrPort{netip.MustParseAddrPort("10.244.0.1:80"), netip.MustParseAddrPort("10.244.0.2:80")}
	pick := func(source string, addresses []netip.AddrPort) netip.AddrPort {
		flow := &tunnel.Flow{Target: tunnel.Target{Source: netip.MustParseAddrPort(source)}}
		defer d.forget(flow)
		return d.pick(flow, services.Backends{Addresses: addresses, Affinity: time.Minute})
	}
	pick("10.251.0.2:1", both[:1])
	pick("10.251.0.3:1", both[:1])
	pick("10.251.0.3:1", both[1:]) // its endpoint is gone
	for range 64 {
		clk.Step(time.Minute - time.Second) // each flow renews the affinity
		if got := []netip.AddrPort{pick("10.251.0.2:2", both), pick("10.251.0.3:2", both)}; !slices.Equal(got, both) {
			t.Fatalf("the pods got %v, want %v", got, both)
		}
	}
	seen := map[netip.AddrPort]bool{}
	for range 64 {
		clk.Step(time.Minute)
		seen[pick("10.251.0.2:3", both)] = true
	}
	if len(seen) != len(both) {
		t.Errorf("after each timeout, the pod got only %v", seen)
	}
	d.Prune()
	if len(d.sticky) > 0 {
		t.Errorf("the affinity of deleted pods remains: %v", d.sticky)
	}
}
