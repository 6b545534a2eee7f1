// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// admitOnePod stands in for a CNI that enforces a NetworkPolicy. Its arguments are the addresses of the server and the client, first
// for IPv4. Like a CNI, it does not filter the node's own connections.
const admitOnePod = `nft 'add table inet one-pod; add chain inet one-pod forward { type filter hook forward priority -5; }
	add rule inet one-pod forward ct state new ip daddr %s ip saddr != %s reject
	add rule inet one-pod forward ct state new ip6 daddr %s ip6 saddr != %s reject'`

// testSourceIP covers --preserve-source-ip. The node ssh runs without it.
func testSourceIP(m *testnet.Mesh) {
	pod := m.CreateBackend(m.Node, "database")
	testnet.CreateService(m.Fixture, "database-ipv6", pod.Name, func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	testnet.RunNode(m.FixtureOn(m.NATNode), "--preserve-source-ip", "--pod-to-pod")
	server := m.NewPeer(m.Node, pod)
	server6 := server.OverIPv6()
	m.AwaitPath(m.NATPod, server)
	m.AwaitPath(m.NATNeighbor, server)
	m.AwaitSource(m.NATPod.OverIPv6(), server6.Backend(), server)
	m.AwaitSource(m.NATPod.OverIPv6(), m.Frontend("database-ipv6"), server)
	m.AwaitResponse(m.SSHPod, "name tcp "+m.Frontend(server.Name)+" 1", server.Name)
	m.Step("not a pod", func(m *testnet.Mesh) { requirePeerProbe(m, m.NATPod, "connect kubernetes.default:443") })

	testnet.InNetwork(m.Fixture, fmt.Sprintf(admitOnePod, server.IP, m.NATPod.IP, server6.IP, m.NATPod.OverIPv6().IP))
	defer testnet.InNetwork(m.Fixture, "nft delete table inet one-pod")
	m.Step("policy of the ordinary node", func(m *testnet.Mesh) {
		m.RequireConnectionSemantics(m.NATPod, server)
		for _, address := range []string{m.Frontend(server.Name), server.Backend(), server6.Backend()} {
			requirePeerProbe(m, m.NATPod, "connect "+address)
			framework.Must(m.T, m.CheckFailure(m.NATNeighbor, "connect "+address, testnet.ConnectionRefused))
		}
		framework.Must(m.T, m.CheckFailure(m.SSHPod, "connect "+m.Frontend(server.Name), testnet.ConnectionRefused))
	})
	// The policy would refuse a connection that the node dials itself, so these probes get no retry.
	patient := "download " + m.Frontend(server.Name) + " 1000"
	m.Step("gateway restart", func(m *testnet.Mesh) {
		framework.Must(m.T, (*m.Gateway).Stop(m.Context()))
		framework.Must(m.T, m.CheckFailure(m.NATPod, "connect "+server.Backend(), "timeout"))
		requirePeerProbe(m, m.NATPod, "lookup udp database-ipv6")
		m.StartGateway()
		requirePeerProbe(m, m.NATPod, patient)
	})
	m.Step("node restart and headless Service", func(m *testnet.Mesh) {
		testnet.CreateService(m.Fixture, "database-headless", server.Name, func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
		testnet.RunNode(m.FixtureOn(m.NATNode), "--pod-to-pod=false")
		m.AwaitResponse(m.NATPod, "name tcp "+m.NATNeighbor.Backend()+" 1", m.NATNeighbor.Name) // exec needs the node
		requirePeerProbe(m, m.NATPod, patient)
		m.AwaitSource(m.NATPod, testnet.Address("database-headless", testnet.BackendPort), server)
	})
	m.Step("no gateway", func(m *testnet.Mesh) {
		framework.Must(m.T, (*m.Gateway).Stop(m.Context()))
		testnet.RunNode(m.FixtureOn(m.NATNode))
		m.AwaitResponse(m.NATPod, "name tcp "+m.Frontend("single")+" 1", m.Remote.Name)
		framework.Must(m.T, m.CheckFailure(m.NATPod, "connect "+m.Frontend(server.Name), testnet.ConnectionRefused))
		poll.Eventually(m.T, framework.Timeout, "the Node's event", func() error {
			events := m.Kubectl("get", "events", "--all-namespaces", "--field-selector=reason=SourceIPNotPreserved")
			if !strings.Contains(events, "Pods on node "+m.NodeName) {
				return fmt.Errorf("the events are %q", events)
			}
			return nil
		})
	})
}

func requirePeerProbe(m *testnet.Mesh, from testnet.Peer, args string) {
	m.Helper()
	_, err := m.Probe(from, args)
	framework.Must(m.T, err)
}
