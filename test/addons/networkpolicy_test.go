// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/tombolo-dev/tombolo/test/nodes"
)

// TestKubeNetworkPolicies protects a database on an ordinary node with a policy that selects its clients by label.
func TestKubeNetworkPolicies(t *testing.T) {
	release := startCluster(t)
	release.joinVMNode(release.startVMNode(nil, release.partImage("kube-network-policies", "/bin/netpol")))
	system := release
	system.namespace = "kube-system"
	t.Cleanup(system.reportFailure)
	system.apply(filepath.Join(system.sources("sigs.k8s.io/kube-network-policies"), "install.yaml"),
		"registry.k8s.io/networking/kube-network-policies:v0.7.0", imageName("kube-network-policies"),
		"kubernetes.io/os: linux", "kubernetes.io/hostname: "+vmNode)

	c := release.inNewNamespace(t, "shop")
	c.apply("testdata/database.yaml")
	clients := map[string]string{"admitted": hostNode, "neighbor": hostNode, "ordinary": nodes.Worker}
	for name, node := range clients {
		c.apply("testdata/client.yaml", "<name>", name, "<node>", node)
	}
	c.awaitPods()
	system.awaitPods()
	release.awaitPods()

	t.Log("Without a policy, every client reaches the database")
	c.awaitResponse("ordinary", "^client ")
	c.awaitAdmitted("admitted")
	c.awaitAdmitted("neighbor")

	// Tombolo refuses a connection that a policy denies, whereas kube-network-policies drops its packets.
	const refused, dropped = "Connection refused", "timed out"
	t.Log("Under default deny, the policy admits one pod of the host")
	c.apply("testdata/policies.yaml")
	c.awaitResponse("ordinary", dropped)
	c.awaitResponse("neighbor", refused)
	c.awaitAdmitted("admitted")

	t.Log("Without Tombolo's own enforcement, kube-network-policies alone distinguishes the two pods")
	release.installTombolo("--set", "cluster.enforceNetworkPolicy=false")
	c.awaitAdmitted("admitted")
	c.awaitResponse("neighbor", dropped)
	c.kubectl("label", "pod", "neighbor", "app=admitted", "--overwrite")
	c.awaitAdmitted("neighbor")
}

// awaitAdmitted waits until the database responds to a client, and sees that pod's IP.
func (c cluster) awaitAdmitted(client string) {
	c.Helper()
	c.awaitResponse(client, "^client "+regexp.QuoteMeta(c.podIP(client))+"$")
}

// awaitResponse waits until a client's response or error matches pattern, at the database's Service and at its pod IP.
func (c cluster) awaitResponse(client, pattern string) {
	c.Helper()
	const request = `timeout 5 wget -q -O - "http://$0:8080/cgi-bin/client" 2>&1; [ $? -lt 124 ] || echo timed out`
	for _, address := range []string{"database", c.podIP("database")} {
		c.Logf("%s to %s: %s", client, address, c.await(pattern, "exec", client, "--", "sh", "-c", request, address))
	}
}

func (c cluster) podIP(name string) string {
	c.Helper()
	return c.kubectl("get", "pod", name, "--output", "jsonpath={.status.podIP}")
}
