// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import "maps"

// The reasons that several tests share. docs/differences.md has those that a user can meet.
const (
	systemLogsOff = "The kubelet API serves /logs only with --enable-system-log-handler, because a host's system logs belong to its owner."
	localPolicy   = "A pod on a host gets the policy Cluster at the NodePort of every Node, and not only at that of its own."
)

// differences maps the tests of the extended group that cannot pass to the reason.
func differences() map[string]string {
	known := map[string]string{
		"[sig-network] Proxy version v1 should proxy logs on node using proxy subresource":                            systemLogsOff,
		"[sig-network] Proxy version v1 should proxy logs on node with explicit kubelet port using proxy subresource": systemLogsOff,

		"[sig-network] Services should fallback to local terminating endpoints when there are no ready endpoints with externalTrafficPolicy=Local": localPolicy,

		"[sig-network] Services should fail health check node port if there are only terminating endpoints": "" +
			"A Tombolo Node serves no healthCheckNodePort, because load balancers skip it.",
		"[sig-network] DNS HostNetwork should resolve DNS of partial qualified names for services on hostNetwork pods with dnsPolicy: ClusterFirstWithHostNet [LinuxOnly]": "" +
			"The test reads its results from a port that its hostNetwork pod does not declare, and the cluster reaches only declared ports.",
		"[sig-network] Services should implement service.kubernetes.io/service-proxy-name": "" +
			"Pods on a host reach a Service that names another proxy, because that proxy does not run there.",
		"[sig-network] Services should implement service.kubernetes.io/headless": "" +
			"A Service counts as headless by its clusterIP, and not by a label that the test sets on its EndpointSlice.",
		"[sig-network] Networking should check kube-proxy urls": "A host runs no kube-proxy.",

		"[sig-network] KubeProxy should set TCP CLOSE_WAIT timeout [Privileged]": "" +
			"The testbed lacks the image distroless-iptables, with which the test reads kube-proxy's settings on a node.",
		"[sig-network] Conntrack proxy implementation should not be vulnerable to the invalid conntrack state bug [Privileged]": "" +
			"The testbed lacks the image regression-issue-74839.",
	}
	maps.Copy(known, exceptions)
	return known
}
