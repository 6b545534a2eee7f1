// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// failoverValues is formatted with the NodePort, and ends within the entry of the named node.
const failoverValues = `image: {tag: ` + framework.ImageVersion + `, pullPolicy: Never}
logLevel: 2
gateway: {enabled: true}
pools:
  - {name: pool, size: 1, service: {type: NodePort, nodePort: %d}}
nodes:
  - name: named
`

// untranslatedTable is formatted with the Service CIDR. Its chain follows kube-proxy's REJECT rules.
const untranslatedTable = `table ip testbed-untranslated {
	chain forward { type filter hook forward priority 1; ip daddr %s counter drop; }
}`

func startFailoverCluster(t *testing.T) *testpool.TwoWorkers {
	t.Helper()
	c := testpool.StartTwoWorkers(t)
	dropUntranslatedPackets(c)
	c.CreatePod(testnet.BackendPod(c.Fixture, "far", testnet.InGroups("far"), reserveCPU))
	testnet.CreateService(c.Fixture, "far", "far")
	named := testnet.CreateIsolatedHost(t, c.Fixture, "named", func(node *framework.Node) { node.Bare, node.Bootstrap = true, false })
	installOnVictim(c, named.Node)
	startTraffic(c, named)
	startTraffic(c, c.JoinPool())
	return c
}

// dropUntranslatedPackets closes a race of kube-proxy's iptables mode (kubernetes/kubernetes#48719). When a Service gets its first
// endpoint, kube-proxy removes the REJECT rule before it adds the DNAT rule. A SYN in between leaves a conntrack entry without DNAT,
// which makes each connection from the same port time out for two minutes. A dropped SYN leaves no entry.
func dropUntranslatedPackets(c *testpool.TwoWorkers) {
	c.Helper()
	_, err := c.Survivor.Host.ExecInNetwork(c.Context(), "nft", fmt.Sprintf(untranslatedTable, c.Env.Cluster.ServiceCIDR()))
	framework.Must(c.T, err)
}

// installOnVictim starts the release's pods on the victim.
func installOnVictim(c *testpool.TwoWorkers, named *framework.Node) {
	c.Helper()
	secret, link := framework.LinkValues(c.T, named)
	c.Kubectl(append([]string{"create", "secret", "generic", framework.LinkSecret}, secret...)...)
	values := filepath.Join(c.TempDir(), "values.yaml")
	framework.Must(c.T, os.WriteFile(values, []byte(fmt.Sprintf(failoverValues, testpool.PoolNodePort)+link), 0o600))
	c.Release = chart.Release{Chart: framework.ChartPath(), Name: "tombolo", Namespace: c.Namespace, Values: []string{values}}
	c.Kubectl("cordon", c.Survivor.Name())
	r := &framework.HelmRelease{T: c.T, Release: c.Release, Env: c.Env}
	r.Helm("install", append(r.Args(), "--wait", "--timeout", framework.HelmTimeout)...)
}

// startTraffic starts a host's workload, which calls a Service on the survivor and is called from there through its own Service.
func startTraffic(c *testpool.TwoWorkers, host *framework.Fixture) {
	c.Helper()
	pulse := func(flow, ip string) string {
		c.Flows = append(c.Flows, flow)
		return fmt.Sprintf("exec %s pulse %s >>/marks/%s", testnet.Netprobe, testnet.Address(ip, testnet.ServicePort), flow)
	}
	name := "on-" + host.NodeName
	workload := testnet.BackendPod(host, name, testnet.InGroups(name))
	workload.Spec.Tolerations = []v1.Toleration{{Key: "virtual-kubelet.io/provider", Operator: v1.TolerationOpExists}}
	workload.Spec.Containers = append(workload.Spec.Containers, framework.ShellContainer("client", pulse("from-"+host.NodeName, testnet.ClusterIP(host, "far"))))
	reserveCPU(workload)
	c.CreatePod(c.NewPod("to-"+host.NodeName, pulse("to-"+host.NodeName, testnet.CreateService(host, name, name)), framework.TolerateAllTaints, reserveCPU))
	c.Hosts = append(c.Hosts, testpool.HostWorkload{Fixture: host, Workload: host.SnapshotPod(host.CreatePod(workload))})
}

// reserveCPU keeps a busy machine from stalling a pod for seconds, which would count as lost requests.
func reserveCPU(pod *v1.Pod) {
	for i := range pod.Spec.Containers {
		pod.Spec.Containers[i].Resources.Requests = v1.ResourceList{v1.ResourceCPU: resource.MustParse("200m")}
	}
}

// gatherOnVictim drains the survivor of the release's pods, and returns the node pods. If all is true, the survivor stays cordoned.
// Otherwise a failover pod must return to it.
func gatherOnVictim(c *testpool.TwoWorkers, all bool) []v1.Pod {
	c.Helper()
	framework.Must(c.T, c.Survivor.Drain(c.Context(), "app.kubernetes.io/instance="+c.Release.Name))
	pods := c.AwaitNodePodsOn(c.Victim)
	if !all {
		c.Uncordon(c.Survivor)
	}
	awaitSteadyTraffic(c, pulseWindow)
	return pods
}

// awaitReturnOfVictim waits until the victim is Ready and has stopped its old pods.
func awaitReturnOfVictim(c *testpool.TwoWorkers, old []v1.Pod) {
	c.Helper()
	poll.Eventually(c.T, framework.Timeout, "the return of the worker", func() error {
		for _, pod := range old {
			running, err := c.Victim.Host.Crictl(c.Context(), "ps", "--quiet", "--label", "io.kubernetes.pod.uid="+string(pod.UID))
			if err != nil || running != "" {
				return errors.Join(err, fmt.Errorf("the old pod %s still runs", pod.Name))
			}
		}
		return nodes.CheckReady(c.Context(), c.Env.Cluster, c.Victim.Name())
	})
}

// awaitHeartbeats waits until every Node has renewed its Lease.
func awaitHeartbeats(c *testpool.TwoWorkers) {
	c.Helper()
	begin := time.Now()
	for _, name := range []string{c.Survivor.Name(), c.Victim.Name(), c.Hosts[0].NodeName, c.Hosts[1].NodeName} {
		poll.Eventually(c.T, framework.Timeout, "a heartbeat of "+name, func() error {
			lease, err := c.Client().CoordinationV1().Leases(v1.NamespaceNodeLease).Get(c.Context(), name, metav1.GetOptions{})
			if err == nil && lease.Spec.RenewTime.Time.Before(begin) {
				return poll.ErrNotYet
			}
			return err
		})
	}
}
