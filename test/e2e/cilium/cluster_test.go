// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cilium

import (
	"net/netip"
	"regexp"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// These constants follow from testdata/values.yaml.
const (
	linkPort = 30470
	hostNode = "edge-0"
	poolPods = "statefulset/tombolo-edge"
)

// invitation matches the token and the endpoint in a join line.
var invitation = regexp.MustCompile(`[^\s']+@[^\s']+`)

// cluster has two ordinary nodes with Cilium and one host, and a pod on each behind a NodePort Service of the pod's name. The node pod
// runs on the first ordinary node, so the traffic of the second one also passes Cilium's overlay.
type cluster struct {
	// Mesh provides the probes. Only its fixture is set.
	*testnet.Mesh
	// workers are the ordinary nodes themselves.
	workers      []testnet.Peer
	ordinaryPods []testnet.Peer
	hostPod      testnet.Peer
	// outside is a machine that is not a node.
	outside testnet.Peer
}

func startCluster(t *testing.T, mode nodes.CiliumMode) cluster {
	t.Helper()
	env := framework.NewEnvironment(t, testbed.Options{})
	workers, err := nodes.StartCilium(t.Context(), env.Cluster, mode)
	framework.Must(t, err)
	var c cluster
	for _, worker := range workers {
		node := env.AttachNode(t, worker.Name(), worker.Host)
		node.ImportImage(t, framework.TomboloImage)
		c.workers = append(c.workers, testnet.Peer{Node: node, Name: worker.Name(), IP: worker.Host.Address().String()})
	}
	c.Mesh = &testnet.Mesh{Fixture: framework.NewFixture(t, c.workers[0].Node)}
	_, err = c.Host.Exec(t.Context(), "install", framework.NetprobeBinary.Path(t), c.MarkPath("netprobe"))
	framework.Must(t, err)

	host := c.joinHost(c.installTombolo())
	for _, worker := range c.workers {
		c.ordinaryPods = append(c.ordinaryPods, c.startBackend(worker.Node))
	}
	c.hostPod = c.startBackend(host)
	c.outside = c.addOutsideClient()
	return c
}

// endpoint is the pool's NodePort on the node that does not run the node pod.
func (c cluster) endpoint() string {
	return netip.AddrPortFrom(c.workers[1].Node.Host.Address(), linkPort).String()
}

// installTombolo installs the chart with its default profile, which has the gateway, and returns a join token.
func (c cluster) installTombolo() string {
	c.Helper()
	r := &framework.HelmRelease{
		T:         c.T,
		Env:       c.Env,
		Chart:     framework.ChartPath(),
		Name:      "tombolo",
		Namespace: "tombolo",
		Values:    []string{"testdata/values.yaml"},
		Set:       []string{"image.tag=" + framework.ImageVersion, "pools[0].endpoint=" + c.endpoint()},
	}
	c.Cleanup(func() {
		if c.Failed() {
			r.RecordDiagnostics(c.Node)
		}
	})
	r.Helm("install", append(r.Args(), "--create-namespace", "--wait", "--timeout", framework.HelmTimeout)...)
	var line string
	poll.Eventually(c.T, framework.Timeout, "a join token", func() (err error) {
		line, err = c.Env.Cluster.Kubectl(c.Context(), "exec", "--namespace", r.Namespace, poolPods, "--",
			"tombolo", "token", "create", "--endpoint", c.endpoint())
		return err
	})
	return invitation.FindString(line)
}

// joinHost joins a machine that is behind NAT, and has neither a CNI nor a route to the cluster's pods.
func (c cluster) joinHost(token string) *framework.Node {
	c.Helper()
	host, err := c.Env.Cluster.AddHost(c.Context(), "edge", testbed.HostOptions{BehindNAT: true, Bare: true, Isolated: true})
	framework.Must(c.T, err)
	launcher := nodes.NewJoiningHost(host, c.Env.Binary, c.endpoint())
	_, err = launcher.Join(c.Context(), token)
	framework.Must(c.T, err)
	framework.Must(c.T, launcher.StartHostProcess())
	return c.Env.AttachNode(c.T, hostNode, host)
}

func (c cluster) startBackend(node *framework.Node) testnet.Peer {
	c.Helper()
	name := "pod-on-" + node.NodeName
	testnet.CreateService(c.Fixture, name, name, func(spec *v1.ServiceSpec) { spec.Type = v1.ServiceTypeNodePort })
	pod := c.CreatePod(testnet.BackendPod(c.FixtureOn(node), name, testnet.InGroups(name)))
	return c.NewPeer(node, pod)
}

// step runs a subtest.
func (c cluster) step(name string, test func(cluster)) {
	c.Step(name, func(sub *testnet.Mesh) {
		c.Mesh = sub
		test(c)
	})
}
