// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build addons

package addons

import (
	"net/netip"
	"regexp"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/images"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// These constants follow from testdata/values.yaml.
const (
	imageTag = "addons"
	linkPort = 30470
	hostNode = "burst-0"
)

// invitation matches the token and the endpoint in a join line.
var invitation = regexp.MustCompile(`[^\s']+@[^\s']+`)

// cluster is a test's view of a cluster with an ordinary node and a host. Commands run in its namespace.
type cluster struct {
	*testing.T
	bed          *testbed.Cluster
	worker, host *testbed.Host
	namespace    string
}

func TestAddons(t *testing.T) {
	c := startCluster(t)
	for name, test := range map[string]func(cluster){
		"MetricsServer": testMetricsServer,
		"Prometheus":    testPrometheus,
		"Ray":           testRay,
		"LocalPath":     testLocalPath,
		"SecretsStore":  testSecretsStore,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(c.inNewNamespace(t, strings.ToLower(name)))
		})
	}
}

// startCluster installs the chart in a new cluster, and joins a host.
func startCluster(t *testing.T) cluster {
	t.Helper()
	c := startClusterWithoutHost(t)
	var err error
	c.host, err = c.bed.AddHost(t.Context(), "edge", testbed.HostOptions{BehindNAT: true, Bare: true, Isolated: true})
	c.must(err)
	c.join()
	return c
}

// startClusterWithoutHost installs the chart in a new cluster, with additional flags for Helm.
func startClusterWithoutHost(t *testing.T, flags ...string) cluster {
	t.Helper()
	// The control plane has no kube-proxy, so it must reach metrics-server at its endpoints.
	bed := testbed.StartT(t, testbed.Options{Images: images.MinimalSet, APIServerFlags: []string{"--enable-aggregator-routing"}})
	c := cluster{bed: bed}.inNewNamespace(t, "tombolo")
	worker, err := nodes.StartClusterNetwork(t.Context(), bed)
	c.must(err)
	c.worker = worker.Host
	c.importImage(images.Tombolo(c.binary(), imageTag), c.worker)
	c.installTombolo(flags...)
	return c
}

// inNewNamespace returns a view for t, which reports the namespace's state if t fails.
func (c cluster) inNewNamespace(t *testing.T, namespace string) cluster {
	t.Helper()
	c.T = t
	c.namespace = namespace
	c.kubectl("create", "namespace", namespace)
	c.await("default", "get", "serviceaccounts")
	t.Cleanup(c.reportFailure)
	return c
}

func (c cluster) endpoint() string { return netip.AddrPortFrom(c.worker.Address(), linkPort).String() }

// installTombolo installs or upgrades the release.
func (c cluster) installTombolo(flags ...string) {
	c.Helper()
	values := []string{"--values", "testdata/values.yaml", "--set", "pools[0].endpoint=" + c.endpoint()}
	c.installChart("tombolo", "../../charts/tombolo", append(values, flags...)...)
}

// join adds the host to the pool. The testbed's hosts have no systemd, so it starts tombolo host in place of the unit.
func (c cluster) join() {
	c.Helper()
	line := c.await(invitation.String(), "exec", "statefulset/tombolo-burst", "--", "tombolo", "token", "create", "--endpoint", c.endpoint())
	launcher := nodes.NewJoiningHost(c.host, c.binary(), c.endpoint())
	_, err := launcher.Join(c.Context(), invitation.FindString(line))
	c.must(err)
	c.must(launcher.StartHostProcess())
	c.await(" Ready ", "get", "node", hostNode)
}
