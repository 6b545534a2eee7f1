// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

// Ports of --expose.
const (
	exposedByNumber = 9080
	exposedByName   = 9081
)

// testGateway covers the paths to the pods on hosts, first without and then with a gateway.
func testGateway(t *testing.T, cluster *framework.Fixture) {
	m := testnet.StartMesh(t, cluster)
	m.Step("host to host", testHostToHost)
	m.Step("upload of a finished Job", testUploadOutlastsItsJob)
	m.Step("no gateway", testNoGateway)
	m.Step("NodePorts", testNodePorts)

	testnet.CreateService(m.Fixture, "both-hosts", "both-hosts")
	m.Kubectl("label", "pod", m.NATPod.Name, m.SSHPod.Name, "both-hosts=member")
	m.StartGateway()
	m.RestartNodes(m.GatewayFlag(), "--network-policy",
		fmt.Sprintf("--expose=%d=%s/both-hosts:%d,%d=%[2]s/both-hosts:tcp", exposedByNumber, m.Namespace, testnet.ServicePort, exposedByName))
	m.Step("cluster to host", testClusterToHost)
	m.Step("second gateway", testSecondGateway)
	m.Step("expose", testExpose)
	m.Step("peer authentication", testPeerAuthentication)
	m.Step("peer addresses", testPeerAddresses)
	m.Step("NetworkPolicy", testNetworkPolicy)
	m.Step("source IP", testSourceIP)
}

// testSecondGateway starts the gateway of another release, while the first one runs and while it is down.
func testSecondGateway(m *testnet.Mesh) {
	kubeconfig, err := m.Env.Cluster.UserKubeconfig("system:serviceaccount:second:gateway")
	framework.Must(m.T, err)
	requireRejection := func() {
		m.Helper()
		const listRules = "nft --stateless list table inet tombolo-gw"
		before := testnet.InNetwork(m.Fixture, listRules)
		second := m.Host.Command(m.Context(), m.Env.Binary, "gateway", "--kubeconfig", kubeconfig, "--service-account=second/gateway")
		out, err := second.CombinedOutput()
		if want := "gateway.external=" + m.Namespace + "/" + testnet.GatewayAccount; err == nil || !strings.Contains(string(out), want) {
			m.Errorf("the second gateway returned %v, and printed %s; want a failure with %q", err, out, want)
		}
		if after := testnet.InNetwork(m.Fixture, listRules); after != before {
			m.Errorf("the rules have changed from\n%s\nto\n%s", before, after)
		}
	}
	m.AwaitPath(m.Remote, m.NATPod)
	requireRejection()
	framework.Must(m.T, (*m.Gateway).Kill())
	requireRejection()
	m.StartGateway()
	m.AwaitPath(m.Remote, m.NATPod)
}

func testHostToHost(m *testnet.Mesh) {
	m.AwaitPath(m.NATPod, m.SSHPod)
	m.AwaitPath(m.SSHPod, m.NATPod)
	m.RequireConnectionSemantics(m.NATPod, m.SSHPod)
}

const unreachable = "UnreachableFromCluster"

// testNoGateway is the control for testClusterToHost. It also checks that each backend gets exactly one warning.
func testNoGateway(m *testnet.Mesh) {
	framework.Must(m.T, m.CheckFailure(m.Remote, "connect "+m.NATPod.Backend(), "timeout"))
	m.AwaitEvent(m.NATPod.Pod, unreachable, "gateway.enabled")
	testnet.CreateService(m.Fixture, "second-service", m.NATPod.Name)
	testnet.RunNode(m.FixtureOn(m.NATNode))
	// The new process considers the older pods before it warns about this one.
	m.AwaitEvent(m.CreateBackend(m.NATNode, "nat-late"), unreachable, "gateway.enabled")
	if events := unreachableEvents(m, m.NATPod); len(events) != 1 || events[0].Count != 1 || events[0].Type != v1.EventTypeWarning {
		m.Errorf("pod %s has the events %+v, want one warning", m.NATPod.Name, events)
	}
}

func unreachableEvents(m *testnet.Mesh, p testnet.Peer) []v1.Event {
	m.Helper()
	list, err := m.Client().CoreV1().Events(m.Namespace).List(m.Context(), metav1.ListOptions{
		FieldSelector: "reason=" + unreachable + ",involvedObject.uid=" + string(p.Pod.UID),
	})
	framework.Must(m.T, err)
	return list.Items
}

// nodePortOf creates a NodePort Service for a group of backends, and returns its address on a node.
func nodePortOf(m *testnet.Mesh, name, group string, policy v1.ServiceExternalTrafficPolicy) func(*framework.Node) string {
	m.Helper()
	testnet.CreateService(m.Fixture, name, group, func(s *v1.ServiceSpec) { s.Type, s.ExternalTrafficPolicy = v1.ServiceTypeNodePort, policy })
	// The API server gives the TCP and the UDP port of one number the same NodePort.
	service, err := m.Client().CoreV1().Services(m.Namespace).Get(m.Context(), name, metav1.GetOptions{})
	framework.Must(m.T, err)
	return func(n *framework.Node) string {
		node, err := m.Client().CoreV1().Nodes().Get(m.Context(), n.NodeName, metav1.GetOptions{})
		framework.Must(m.T, err)
		for _, address := range node.Status.Addresses {
			if address.Type == v1.NodeInternalIP {
				return testnet.Address(address.Address, int(service.Spec.Ports[0].NodePort))
			}
		}
		m.Fatalf("node %s has no InternalIP: %v", n.NodeName, node.Status.Addresses)
		return ""
	}
}

func testNodePorts(m *testnet.Mesh) {
	anywhere := nodePortOf(m, "port-cluster", m.NATPod.Name, v1.ServiceExternalTrafficPolicyCluster)
	local := nodePortOf(m, "port-local", m.NATPod.Name, v1.ServiceExternalTrafficPolicyLocal)
	ordinary := nodePortOf(m, "port-remote", "single", v1.ServiceExternalTrafficPolicyCluster)
	m.AwaitSource(m.Machine, anywhere(m.NATNode), m.NATPod)
	m.AwaitSource(m.Machine, local(m.NATNode), m.NATPod)
	for _, protocol := range testnet.BothProtocols() {
		m.AwaitResponse(m.Machine, "source "+protocol+" "+anywhere(m.SSHNode), m.NATPod.Name+" "+hostAddress(m.SSHPod))
		m.AwaitResponse(m.Machine, "name "+protocol+" "+ordinary(m.SSHNode)+" 1", m.Remote.Name)
	}
	// The node has seen this Service, because it already serves a later one.
	framework.Must(m.T, m.CheckFailure(m.Machine, "name tcp "+local(m.SSHNode)+" 1", "reset"))
	m.Kubectl("delete", "service", "port-local", "port-cluster", "port-remote")
	m.AwaitFailure(m.Machine, "connect "+anywhere(m.NATNode), testnet.ConnectionRefused)
}

func testClusterToHost(m *testnet.Mesh) {
	for _, from := range []testnet.Peer{m.Remote, m.Machine} {
		m.AwaitPath(from, m.NATPod)
		m.AwaitPath(from, m.SSHPod)
	}
	m.RequireConnectionSemantics(m.Remote, m.NATPod)
	m.AwaitSource(m.Remote, testnet.Address(m.SSHPod.Name, testnet.ServicePort), m.SSHPod)

	from6 := m.Remote
	from6.IP = m.Remote.Pod.Status.PodIPs[1].IP
	m.AwaitSource(from6, testnet.Address(m.NATPod.Pod.Status.PodIPs[1].IP, testnet.BackendPort), m.NATPod)
	testnet.CreateService(m.Fixture, "nat-ipv6", m.NATPod.Name, func(s *v1.ServiceSpec) { s.IPFamilies = []v1.IPFamily{v1.IPv6Protocol} })
	m.AwaitSource(from6, m.Frontend("nat-ipv6"), m.NATPod)
}

// testExpose checks that a node's port forwards only to the backends on its own host.
func testExpose(m *testnet.Mesh) {
	for _, to := range []testnet.Peer{m.NATPod, m.SSHPod} {
		m.AwaitSource(m.Machine, testnet.Address(to.Node.NodeIP.String(), exposedByNumber), to)
		m.AwaitResponse(m.Machine, "name tcp "+testnet.Address(to.Node.NodeIP.String(), exposedByName)+spreadFlows, to.Name)
	}
}

// hostAddress is the first address of the /24 that holds a pod's address. The host uses it for its own connections.
func hostAddress(pod testnet.Peer) string {
	return netip.PrefixFrom(netip.MustParseAddr(pod.IP), 24).Masked().Addr().Next().String()
}
