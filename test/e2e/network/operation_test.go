// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestGatewayOperation covers the gateway's footprint and the opt-in settings. It has its own cluster, so that nothing else changes
// the rules of kube-proxy.
func TestGatewayOperation(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	m := testnet.StartMesh(t, testnet.StartCluster(t, testbed.Options{}))
	m.RestartNodes(m.GatewayFlag())
	m.Step("footprint", testGatewayFootprint)
	m.StartGateway()
	m.Step("pod to pod", testPodToPod)
	m.Step("hostNetwork", testHostNetwork)
	m.Step("inbound forbidden", testInboundForbidden)
}

// sortedLines makes a comparison independent of the order in which kube-proxy writes its chains.
func sortedLines(text string) []string { return slices.Sorted(strings.Lines(text)) }

// foreignRules returns the kubelet node's firewall rules and forwarding settings, without the gateway's own table.
func foreignRules(m *testnet.Mesh) []string {
	m.Helper()
	return sortedLines(testnet.InNetwork(m.Fixture, `{ iptables-save; ip6tables-save; } | sed -e '/^#/d' -e 's/ \[.*\]$//'
		nft --stateless list ruleset | sed '/^table inet tombolo-gw /,/^}/d'
		ip rule; grep . /proc/sys/net/ipv4/conf/all/* /proc/sys/net/ipv4/conf/default/*`))
}

// testGatewayFootprint checks what a gateway has and changes while it runs, and that it leaves nothing, also in place of a killed one.
func testGatewayFootprint(m *testnet.Mesh) {
	poll.Eventually(m.T, framework.Timeout, "the rules of kube-proxy for all backends", func() error {
		rules := strings.Join(foreignRules(m), "")
		for _, p := range []testnet.Peer{m.Remote, m.NATPod, m.NATNeighbor, m.SSHPod} {
			if !strings.Contains(rules, p.Backend()) {
				return fmt.Errorf("no rule leads to %s", p.Name)
			}
		}
		return nil
	})
	rules, pristine := foreignRules(m), sortedLines(testnet.NetworkState(m.Fixture))
	m.StartGateway()
	m.AwaitPath(m.Remote, m.NATPod)
	framework.Must(m.T, (*m.Gateway).Kill())
	m.StartGateway()
	m.AwaitPath(m.Remote, m.NATPod)
	if diff := cmp.Diff(rules, foreignRules(m)); diff != "" {
		m.Errorf("the node's rules (-before +with the gateway):\n%s", diff)
	}

	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", (*m.Gateway).PID()))
	if err != nil || len(threads) == 0 {
		m.Fatalf("the gateway has the threads %v: %v", threads, err)
	}
	for _, thread := range threads {
		status, err := os.ReadFile(thread)
		framework.Must(m.T, err)
		for _, set := range []string{"CapPrm", "CapEff"} {
			if want := fmt.Sprintf("%s:\t%016x\n", set, 1<<unix.CAP_NET_ADMIN|1<<unix.CAP_NET_BIND_SERVICE); !strings.Contains(string(status), want) {
				m.Fatalf("%s lacks %q:\n%s", thread, want, status)
			}
		}
	}

	framework.Must(m.T, (*m.Gateway).Stop(m.Context()))
	framework.Must(m.T, (*m.Gateway).Err())
	if diff := cmp.Diff(pristine, sortedLines(testnet.NetworkState(m.Fixture))); diff != "" {
		m.Errorf("the node's network (-before +after the gateway):\n%s", diff)
	}
}

// testPodToPod connects to a pod on the kubelet node by an address that no headless Service lists.
func testPodToPod(m *testnet.Mesh) {
	direct := "connect " + m.Remote.Backend()
	framework.Must(m.T, m.CheckFailure(m.NATPod, direct, "timeout"))
	m.RestartNodes("--pod-to-pod")
	late := m.NewPeer(m.Node, m.CreatePod(testnet.BackendPod(m.Fixture, "remote-late")))
	for _, from := range []testnet.Peer{m.NATPod, m.SSHPod} {
		for _, to := range []testnet.Peer{m.Remote, late} {
			m.AwaitResponse(from, "name tcp "+testnet.Address(to.IP, unlistedPort)+" 1", to.Name)
			m.AwaitResponse(from, "name udp "+to.Backend()+" 1", to.Name)
		}
	}
	m.AwaitPath(m.Remote, m.NATPod)
	m.RestartNodes("--pod-to-pod=false")
	m.AwaitFailure(m.NATPod, direct, "timeout")
}

// testHostNetwork checks that a hostNetwork pod has the cluster network only if the owners of the cluster and the host both opt in.
func testHostNetwork(m *testnet.Mesh) {
	const routing = "ip rule; ip -4 route show table all"
	pristine := testnet.InNetwork(m.FixtureOn(m.NATNode), routing)
	for _, tc := range []struct{ cluster, host bool }{{true, false}, {true, true}, {false, true}, {false, false}} {
		m.Step(fmt.Sprintf("cluster %t, host %t", tc.cluster, tc.host), func(m *testnet.Mesh) {
			f := m.FixtureOn(m.NATNode)
			m.WriteHostPolicy(fmt.Sprintf("inbound: true, hostRoutes: %t", tc.host))
			m.NATNode.SwitchHostBinary(m.T, m.Env.Binary)
			testnet.RunNode(f, fmt.Sprintf("--host-network-routes=%t", tc.cluster))
			m.AwaitPath(m.NATPod, m.SSHPod)
			// A pod keeps the resolv.conf that it started with.
			client := m.NewPeer(m.NATNode, m.CreatePod(f.NewPod(fmt.Sprintf("host-network-%t-%t", tc.cluster, tc.host), "exec sleep 1d", func(p *v1.Pod) {
				p.Spec.HostNetwork, p.Spec.DNSPolicy = true, v1.DNSClusterFirstWithHostNet
			})))
			client.IP = hostAddress(m.NATPod)
			testnet.AwaitInternet(f, client.Pod, "www")
			if !tc.cluster || !tc.host {
				framework.Must(m.T, m.CheckFailure(client, "connect "+m.Frontend("single"), "timeout"))
				if diff := cmp.Diff(pristine, testnet.InNetwork(f, routing)); diff != "" {
					m.Errorf("the host's routing (-before +after):\n%s", diff)
				}
				return
			}
			for _, protocol := range testnet.BothProtocols() {
				m.AwaitResponse(client, "name "+protocol+" single:80 1", m.Remote.Name)
				m.AwaitResponse(client, "name "+protocol+" "+m.NATPod.Name+":80 1", m.NATPod.Name)
			}
			m.AwaitPath(client, m.SSHPod)
		})
	}
}
