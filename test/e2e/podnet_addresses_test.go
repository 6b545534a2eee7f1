// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestNonClusterIPDestinations covers the destinations that are not ClusterIPs, and the settings for the host's own ports.
func TestNonClusterIPDestinations(t *testing.T) {
	testbed.Long(t)
	m := startMesh(t, startNetwork(t, testbed.Options{}))
	m.restartNodes(m.gatewayFlag())
	m.startGateway()
	m.step("load balancer", (*mesh).testLoadBalancerAddress)
	m.step("egress", (*mesh).testEgressCIDRs)
	m.step("kubelet API", (*mesh).testKubeletAPIAtHostIP)
	m.step("host ports", (*mesh).testPortsOfTheHost)
	m.step("direct endpoints", (*mesh).testDirectEndpoints)
	m.step("no DNS Service", func(m *mesh) {
		m.kubectl("delete", "service", "--namespace=kube-system", "kube-dns")
		runNode(m.at(m.nat))
		awaitNodeEvents(m.at(m.nat), "ClusterDNSNotFound", "--cluster-dns")
	})
}

func (m *mesh) testLoadBalancerAddress() {
	const balancer, external = "198.51.100.10", "198.51.100.11"
	createService(m.tester, "balanced", "single", func(s *v1.ServiceSpec) { s.Type, s.ExternalIPs = v1.ServiceTypeLoadBalancer, []string{external} })
	m.kubectl("patch", "service", "balanced", "--subresource=status", "--patch", `{"status": {"loadBalancer": {"ingress": [{"ip": "`+balancer+`"}]}}}`)
	for _, address := range []string{balancer, external} {
		for _, protocol := range bothProtocols() {
			m.awaitResponse(m.natPod, "name "+protocol+" "+endpoint(address, servicePort)+" 1", m.remote.name)
		}
	}
}

// testEgressCIDRs uses a pod that no Service selects as a database, because only the cluster reaches its address.
func (m *mesh) testEgressCIDRs() {
	database := m.party(m.site, m.create(backendPod(m.tester, "database")))
	m.kubectl("create", "service", "externalname", "managed", "--external-name",
		strings.ReplaceAll(database.ip, ".", "-")+"."+m.namespace+".pod.cluster.local")
	must(m.T, m.checkFailure(m.natPod, "connect "+database.backend(), "timeout"))
	runNode(m.at(m.nat), "--egress-cidrs", database.backend())
	for _, protocol := range bothProtocols() {
		m.awaitResponse(m.natPod, "name "+protocol+" "+endpoint("managed", backendPort)+" 1", database.name)
	}
	must(m.T, m.checkFailure(m.natPod, "connect "+endpoint(database.ip, unlistedPort), "timeout"))
}

func (m *mesh) testKubeletAPIAtHostIP() {
	for _, p := range []party{m.natPod, m.sshPod} {
		m.awaitResponse(p, "kubelet "+endpoint(p.pod.Status.HostIP, 10250), "401 403")
	}
}

// testPortsOfTheHost checks that the cluster reaches a hostNetwork pod, and the site a NodePort, only if both owners opt in.
func (m *mesh) testPortsOfTheHost() {
	k := m.at(m.nat)
	exporter := m.party(m.nat, m.serve(m.nat, "exporter", func(p *v1.Pod) {
		p.Spec.HostNetwork, p.Spec.DNSPolicy = true, v1.DNSClusterFirstWithHostNet
		p.Spec.Containers[0].Ports = []v1.ContainerPort{{ContainerPort: backendPort}}
	}))
	held := k.hold(exporter.pod)
	m.awaitEvent(exporter.pod, unreachable, "--host-network-inbound")
	m.awaitEvent(exporter.pod, "ClusterUnreachable", "--host-network-routes")
	createService(m.tester, "site", m.natPod.name, func(s *v1.ServiceSpec) { s.Type = v1.ServiceTypeNodePort })
	service, err := m.client().CoreV1().Services(m.namespace).Get(m.Context(), "site", metav1.GetOptions{})
	must(m.T, err)
	nodePort := endpoint(m.ssh.host.Address().String(), int(service.Spec.Ports[0].NodePort))

	runNode(k, "--host-network-inbound", "--host-node-ports")
	for _, key := range []string{"allow.network.hostInbound", "allow.network.nodePorts"} {
		awaitLog(m.T, m.nat.nodeProc, key)
	}
	m.writeHostPolicy("inbound: true, hostInbound: true, nodePorts: [30000-32767]")
	m.nat.switchHost(m.T, m.env.binary)
	own := hostAddress(m.natPod)
	m.await(exporter.pod, usual, "the host's address in the pod CIDR", func(p *v1.Pod) error {
		if p.Status.HostIP != own || p.Status.PodIP != own {
			return fmt.Errorf("the host IP is %s, and the pod IP %s", p.Status.HostIP, p.Status.PodIP)
		}
		return nil
	})
	for _, from := range []party{m.remote, m.sshPod, m.natPod} {
		m.awaitResponse(from, "name tcp "+m.frontend(exporter.name)+" 1", m.nat.name)
	}
	must(m.T, m.checkFailure(m.remote, "connect "+endpoint(own, unlistedPort), refused))
	m.awaitResponse(m.natPod, "kubelet "+endpoint(own, 10250), "401 403")
	k.requireUnchanged(held)

	// The host nat accepts no connections from its network, so the NodePort is tested on the other host.
	m.kubectl("label", "pod", m.sshPod.name, m.natPod.name+"=member")
	device := m.machine
	must(m.T, m.checkFailure(device, "connect "+nodePort, refused))
	runNode(m.at(m.ssh), "--host-node-ports")
	m.awaitSource(device, nodePort, m.sshPod)
	must(m.T, m.ssh.nodeProc.Stop(m.Context()))
	m.awaitSource(device, nodePort, m.sshPod)
}
