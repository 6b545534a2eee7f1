// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// admitOnePod stands in for a CNI that enforces a NetworkPolicy. Its arguments are the addresses of the server and the client, first
// for IPv4. Like a CNI, it does not filter the node's own connections.
const admitOnePod = `nft 'add table inet one-pod; add chain inet one-pod forward { type filter hook forward priority -5; }
	add rule inet one-pod forward ct state new ip daddr %s ip saddr != %s reject
	add rule inet one-pod forward ct state new ip6 daddr %s ip6 saddr != %s reject'`

// overIPv6 returns a dual-stack pod at its second address.
func (p party) overIPv6() party {
	p.ip = p.pod.Status.PodIPs[1].IP
	return p
}

// testSourceIP covers --preserve-source-ip. The node ssh runs without it.
func (m *mesh) testSourceIP() {
	pod := m.serve(m.site, "database")
	createService(m.tester, "database-ipv6", pod.Name, func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	runNode(m.at(m.nat), "--preserve-source-ip", "--pod-to-pod")
	server := m.party(m.site, pod)
	server6 := server.overIPv6()
	m.awaitPath(m.natPod, server)
	m.awaitPath(m.natNeighbor, server)
	m.awaitSource(m.natPod.overIPv6(), server6.backend(), server)
	m.awaitSource(m.natPod.overIPv6(), m.frontend("database-ipv6"), server)
	m.awaitResponse(m.sshPod, "name tcp "+m.frontend(server.name)+" 1", server.name)
	m.step("not a pod", func(m *mesh) { m.requireProbe(m.natPod, "connect kubernetes.default:443") })

	inNetwork(m.tester, fmt.Sprintf(admitOnePod, server.ip, m.natPod.ip, server6.ip, m.natPod.overIPv6().ip))
	defer inNetwork(m.tester, "nft delete table inet one-pod")
	m.step("policy of the ordinary node", func(m *mesh) {
		m.requireConnectionSemantics(m.natPod, server)
		for _, address := range []string{m.frontend(server.name), server.backend(), server6.backend()} {
			m.requireProbe(m.natPod, "connect "+address)
			must(m.T, m.checkFailure(m.natNeighbor, "connect "+address, refused))
		}
		must(m.T, m.checkFailure(m.sshPod, "connect "+m.frontend(server.name), refused))
	})
	// The policy would refuse a connection that the node dials itself, so these probes get no retry.
	patient := "download " + m.frontend(server.name) + " 1000"
	m.step("gateway restart", func(m *mesh) {
		must(m.T, (*m.gateway).Stop(m.Context()))
		must(m.T, m.checkFailure(m.natPod, "connect "+server.backend(), "timeout"))
		m.requireProbe(m.natPod, "lookup udp database-ipv6")
		m.startGateway()
		m.requireProbe(m.natPod, patient)
	})
	m.step("node restart and headless Service", func(m *mesh) {
		createService(m.tester, "database-headless", server.name, func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
		runNode(m.at(m.nat), "--pod-to-pod=false")
		m.awaitResponse(m.natPod, "name tcp "+m.natNeighbor.backend()+" 1", m.natNeighbor.name) // exec needs the node
		m.requireProbe(m.natPod, patient)
		m.awaitSource(m.natPod, endpoint("database-headless", backendPort), server)
	})
	m.step("no gateway", func(m *mesh) {
		must(m.T, (*m.gateway).Stop(m.Context()))
		runNode(m.at(m.nat))
		m.awaitResponse(m.natPod, "name tcp "+m.frontend("single")+" 1", m.remote.name)
		must(m.T, m.checkFailure(m.natPod, "connect "+m.frontend(server.name), refused))
		eventually(m.T, usual, "the Node's event", func() error {
			events := m.kubectl("get", "events", "--all-namespaces", "--field-selector=reason=SourceIPNotPreserved")
			if !strings.Contains(events, "Pods on node "+m.name) {
				return fmt.Errorf("the events are %q", events)
			}
			return nil
		})
	})
}

func (m *mesh) requireProbe(from party, args string) {
	m.Helper()
	_, err := m.probe(from, args)
	must(m.T, err)
}
