// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"net/netip"
	"strings"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// testDirectEndpoints connects to the API server, a hostNetwork pod and a manual endpoint at their own addresses.
func (m *mesh) testDirectEndpoints() {
	k := m.at(m.nat)
	// The testbed's machines are reachable through the NAT, which those of a real cluster are not.
	inNetwork(k, "iptables -I FORWARD -j DROP -d "+m.machine.ip+","+m.env.cluster.Address().String())
	agent := m.party(m.site, m.serve(m.site, "agent", func(p *v1.Pod) { p.Spec.HostNetwork = true }))
	m.createManualService("manual", netip.MustParseAddrPort(m.remote.backend()))
	paths := append(pathsTo(m.natPod, false, agent.backend()),
		policyPath{from: m.natPod, args: "name tcp " + m.remote.backend() + " 1"},
		policyPath{from: m.natPod, args: "connect " + strings.TrimPrefix(m.env.cluster.Server(), "https://")})
	m.step("off", func(m *mesh) {
		for _, p := range paths {
			must(m.T, m.checkFailure(p.from, p.args, "timeout"))
		}
	})

	runNode(k, "--direct-endpoints")
	m.step("on", func(m *mesh) {
		m.awaitVerdicts(paths, nil)
		must(m.T, m.checkFailure(m.natPod, "connect "+endpoint(agent.ip, unlistedPort), "timeout"))
	})

	nodePort := endpoint(m.machine.ip, m.createManualService("link", netip.MustParseAddrPort(m.nat.listenAddress())))
	m.writeHostPolicy("inbound: true, hostRoutes: true")
	m.nat.hostArgs = append(m.nat.hostArgs, "--connect", nodePort)
	m.nat.switchHost(m.T, m.env.binary)
	host := party{site: m.nat, name: m.nat.name}
	for _, name := range []string{"link at a NodePort", "reconnection with the routes in place"} {
		runNode(k, "--pod-to-pod", "--host-network-routes", "--network-policy")
		m.step(name, func(m *mesh) {
			m.awaitResponse(host, "name tcp "+m.frontend("single")+" 1", m.remote.name)
			m.awaitVerdicts(paths, nil)
			must(m.T, m.checkFailure(m.natPod, "connect "+endpoint(agent.ip, unlistedPort), refused))
			if sockets := inNetwork(m.at(m.nat), "ss -Htn state established"); !strings.Contains(sockets, nodePort) {
				m.Errorf("the host has no connection to %s:\n%s", nodePort, sockets)
			}
		})
	}

	m.createPolicy("deny", m.natPod.name, networkingv1.NetworkPolicySpec{})
	m.step("NetworkPolicy", func(m *mesh) { m.awaitVerdicts(pathsTo(m.natNeighbor, false, agent.backend()), paths) })
}

// createManualService creates a Service without a selector for one TCP endpoint, and returns its NodePort.
func (m *mesh) createManualService(name string, to netip.AddrPort) int {
	m.Helper()
	service, err := m.client().CoreV1().Services(m.namespace).Create(m.Context(), &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec:       v1.ServiceSpec{Type: v1.ServiceTypeNodePort, Ports: []v1.ServicePort{{Port: servicePort}}},
	}, metav1.CreateOptions{})
	must(m.T, err)
	_, err = m.client().DiscoveryV1().EndpointSlices(m.namespace).Create(m.Context(), &discoveryv1.EndpointSlice{
		ObjectMeta:  metav1.ObjectMeta{Name: name, Labels: map[string]string{discoveryv1.LabelServiceName: name}},
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Port: new(int32(to.Port()))}},
		Endpoints:   []discoveryv1.Endpoint{{Addresses: []string{to.Addr().String()}}},
	}, metav1.CreateOptions{})
	must(m.T, err)
	return int(service.Spec.Ports[0].NodePort)
}
