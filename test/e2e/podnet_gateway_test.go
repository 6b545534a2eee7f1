// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Ports of --expose.
const (
	exposedByNumber = 9080
	exposedByName   = 9081
)

// testGateway covers the paths to the pods on hosts, first without and then with a gateway.
func testGateway(t *testing.T, cluster *tester) {
	m := startMesh(t, cluster)
	m.step("host to host", (*mesh).testHostToHost)
	m.step("no gateway", (*mesh).testNoGateway)
	m.step("NodePorts", (*mesh).testNodePorts)

	createService(m.tester, "both-hosts", "both-hosts")
	m.kubectl("label", "pod", m.natPod.name, m.sshPod.name, "both-hosts=member")
	m.startGateway()
	m.restartNodes(m.gatewayFlag(), "--network-policy",
		fmt.Sprintf("--expose=%d=%s/both-hosts:%d,%d=%[2]s/both-hosts:tcp", exposedByNumber, m.namespace, servicePort, exposedByName))
	m.step("cluster to host", (*mesh).testClusterToHost)
	m.step("expose", (*mesh).testExpose)
	m.step("peer authentication", (*mesh).testPeerAuthentication)
	m.step("peer addresses", (*mesh).testPeerAddresses)
	m.step("NetworkPolicy", (*mesh).testNetworkPolicy)
	m.step("source IP", (*mesh).testSourceIP)
}

func (m *mesh) testHostToHost() {
	m.awaitPath(m.natPod, m.sshPod)
	m.awaitPath(m.sshPod, m.natPod)
	m.requireConnectionSemantics(m.natPod, m.sshPod)
}

// requireConnectionSemantics checks that data, half-closes, resets and refusals cross every hop.
func (m *mesh) requireConnectionSemantics(from, to party) {
	m.Helper()
	for _, args := range []string{"upload %s 3000000", "download %s 3000000", "reset %s"} {
		_, err := m.probe(from, fmt.Sprintf(args, to.backend()))
		must(m.T, err)
	}
	must(m.T, m.checkFailure(from, "connect "+endpoint(to.ip, closedPort), refused))
}

const unreachable = "UnreachableFromCluster"

// testNoGateway is the control for testClusterToHost. It also checks that each backend gets exactly one warning.
func (m *mesh) testNoGateway() {
	must(m.T, m.checkFailure(m.remote, "connect "+m.natPod.backend(), "timeout"))
	m.awaitEvent(m.natPod.pod, unreachable, "gateway.enabled")
	createService(m.tester, "second-service", m.natPod.name)
	runNode(m.at(m.nat))
	// The new process considers the older pods before it warns about this one.
	m.awaitEvent(m.serve(m.nat, "nat-late"), unreachable, "gateway.enabled")
	if events := m.unreachableEvents(m.natPod); len(events) != 1 || events[0].Count != 1 || events[0].Type != v1.EventTypeWarning {
		m.Errorf("pod %s has the events %+v, want one warning", m.natPod.name, events)
	}
}

func (m *mesh) unreachableEvents(p party) []v1.Event {
	m.Helper()
	list, err := m.client().CoreV1().Events(m.namespace).List(m.Context(), metav1.ListOptions{
		FieldSelector: "reason=" + unreachable + ",involvedObject.uid=" + string(p.pod.UID),
	})
	must(m.T, err)
	return list.Items
}

// nodePort creates a NodePort Service for a group of backends, and returns its address on a node.
func (m *mesh) nodePort(name, group string, policy v1.ServiceExternalTrafficPolicy) func(*site) string {
	m.Helper()
	createService(m.tester, name, group, func(s *v1.ServiceSpec) { s.Type, s.ExternalTrafficPolicy = v1.ServiceTypeNodePort, policy })
	// The API server gives the TCP and the UDP port of one number the same NodePort.
	service, err := m.client().CoreV1().Services(m.namespace).Get(m.Context(), name, metav1.GetOptions{})
	must(m.T, err)
	return func(s *site) string {
		node, err := m.client().CoreV1().Nodes().Get(m.Context(), s.name, metav1.GetOptions{})
		must(m.T, err)
		for _, address := range node.Status.Addresses {
			if address.Type == v1.NodeInternalIP {
				return endpoint(address.Address, int(service.Spec.Ports[0].NodePort))
			}
		}
		m.Fatalf("node %s has no InternalIP: %v", s.name, node.Status.Addresses)
		return ""
	}
}

func (m *mesh) testNodePorts() {
	anywhere := m.nodePort("port-cluster", m.natPod.name, v1.ServiceExternalTrafficPolicyCluster)
	local := m.nodePort("port-local", m.natPod.name, v1.ServiceExternalTrafficPolicyLocal)
	ordinary := m.nodePort("port-remote", "single", v1.ServiceExternalTrafficPolicyCluster)
	m.awaitSource(m.machine, anywhere(m.nat), m.natPod)
	m.awaitSource(m.machine, local(m.nat), m.natPod)
	for _, protocol := range bothProtocols() {
		m.awaitResponse(m.machine, "source "+protocol+" "+anywhere(m.ssh), m.natPod.name+" "+hostAddress(m.sshPod))
		m.awaitResponse(m.machine, "name "+protocol+" "+ordinary(m.ssh)+" 1", m.remote.name)
	}
	// The node has seen this Service, because it already serves a later one.
	must(m.T, m.checkFailure(m.machine, "name tcp "+local(m.ssh)+" 1", "reset"))
	m.kubectl("delete", "service", "port-local", "port-cluster", "port-remote")
	m.awaitFailure(m.machine, "connect "+anywhere(m.nat), refused)
}

func (m *mesh) testClusterToHost() {
	for _, from := range []party{m.remote, m.machine} {
		m.awaitPath(from, m.natPod)
		m.awaitPath(from, m.sshPod)
	}
	m.requireConnectionSemantics(m.remote, m.natPod)
	m.awaitSource(m.remote, endpoint(m.sshPod.name, servicePort), m.sshPod)

	from6 := m.remote
	from6.ip = m.remote.pod.Status.PodIPs[1].IP
	m.awaitSource(from6, endpoint(m.natPod.pod.Status.PodIPs[1].IP, backendPort), m.natPod)
	createService(m.tester, "nat-ipv6", m.natPod.name, func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	m.awaitSource(from6, m.frontend("nat-ipv6"), m.natPod)
}

// testExpose checks that a node's port forwards only to the backends on its own host.
func (m *mesh) testExpose() {
	for _, to := range []party{m.natPod, m.sshPod} {
		m.awaitSource(m.machine, endpoint(to.site.nodeIP.String(), exposedByNumber), to)
		m.awaitResponse(m.machine, "name tcp "+endpoint(to.site.nodeIP.String(), exposedByName)+spreadFlows, to.name)
	}
}
