// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

const refused = "connection refused"

// backendPorts are the container ports of an app.
var backendPorts = []networkingv1.NetworkPolicyPort{
	{Port: new(intstr.FromInt32(testnet.BackendPort))},
	{Port: new(intstr.FromInt32(testnet.BackendPort)), Protocol: new(v1.ProtocolUDP)},
}

// allow adds a policy with the same rule for both directions. Without peers, the rule matches every address.
func (a applications) allow(subject app, ports []networkingv1.NetworkPolicyPort, peers ...app) {
	a.Helper()
	var selectors []networkingv1.NetworkPolicyPeer
	for _, peer := range peers {
		selectors = append(selectors, networkingv1.NetworkPolicyPeer{PodSelector: testnet.GroupSelector(peer.Name)})
	}
	_, err := a.Client().NetworkingV1().NetworkPolicies(a.Namespace).Create(a.Context(), &networkingv1.NetworkPolicy{
		GenerateName: subject.Name,
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *testnet.GroupSelector(subject.Name),
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: selectors, Ports: ports}},
			Egress:      []networkingv1.NetworkPolicyEgressRule{{To: selectors, Ports: ports}},
		},
	}, metav1.CreateOptions{})
	framework.Must(a.T, err)
}

// awaitBoth waits until a client observes the same over TCP and UDP.
func (a applications) awaitBoth(from app, address, want string) {
	a.Helper()
	a.await(from, "tcp-source-ip", address, want)
	a.await(from, "udp-source-ip", address, want)
}

func testHostPortPolicies(a applications) {
	const port = 4317
	agent := a.start(a.east.node, "agent", withHostPort("", port))
	near, far := a.start(a.east.node, "near"), a.start(a.west.node, "far")
	a.allow(near, backendPorts, agent)
	a.allow(far, backendPorts, agent)
	a.allow(agent, backendPorts, near, far, a.ordinary)
	strangers := []app{a.east, a.west, a.neighbor}
	for _, client := range strangers {
		a.awaitBoth(client, agent.hostPort(port), refused)
	}
	for _, client := range []app{near, far} {
		a.awaitBoth(client, a.east.hostPort(testnet.HostPort), refused)
		a.awaitBoth(client, a.ordinary.hostPort(testnet.HostPort), refused)
	}
	for _, client := range []app{near, far, a.ordinary} {
		a.awaitBoth(client, agent.hostPort(port), "kept")
	}
	a.awaitBoth(agent, agent.hostPort(port), "changed")

	a.allow(agent, backendPorts)
	a.DeletePod(agent.Pod)
	a.AwaitPodGone(agent.Pod, framework.Timeout)
	agent = a.start(a.east.node, "agent", withHostPort("", port))
	for _, client := range strangers {
		a.awaitBoth(client, agent.hostPort(port), "kept")
	}
}

func testHostPortBounds(a applications) {
	const private, public = 4400, 4401
	for server, clients := range map[app][]app{a.east: {a.ordinary, a.west}, a.ordinary: {a.west}} {
		a.start(server.node, "bound-"+server.Name, withHostPort("127.0.0.1", private), withHostPort(server.Status.HostIP, public))
		// This pod declares no port, like a service of the machine itself.
		machine := a.start(server.node, "machine-"+server.Name, func(p *v1.Pod) { p.Spec.HostNetwork = true })
		a.await(machine, "tcp-connect", server.hostPort(testnet.BackendPort), "connected")
		for _, client := range clients {
			a.awaitBoth(client, server.hostPort(public), "kept")
			a.require(client, "tcp-source-ip", server.hostPort(private), refused)
			a.require(client, "tcp-source-ip", server.hostPort(testnet.BackendPort), refused)
		}
	}
}

func testPingPolicies(a applications) {
	a.require(a.east, "ping", a.frontend("ordinary", 0), "ICMP error")
	a.require(a.ordinary, "ping", a.east.hostPort(0), "reply")
	isolated := a.start(a.east.node, "isolated")
	awaitPings := func(want string) {
		a.Helper()
		for _, other := range []app{a.ordinary, a.west} {
			a.await(isolated, "ping", other.backend(), want)
			a.await(other, "ping", isolated.backend(), want)
		}
	}
	a.allow(isolated, backendPorts)
	awaitPings("ICMP error")
	a.allow(isolated, nil, a.ordinary, a.west)
	awaitPings("reply")

	// No relay replies in place of a pod that is down.
	a.exec(isolated, "ip", "address", "flush", "dev", "eth0")
	if got := a.exec(a.ordinary, sockprobe, "probe", "ping", isolated.backend()); got == "reply" {
		a.Error("a pod without an address got a reply to its ping")
	}
}
