// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package failover

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// gracefulWait is how long a new connection may wait while a process is replaced, including its drain.
const gracefulWait = 8 * time.Second

// gracefulStops is a release with a gateway, a pool of two hosts and a named node, under requests that take 1 s.
type gracefulStops struct {
	*testpool.HelmPool
	worker, first, second, named *framework.Fixture
	// clients names the logs of the clients that must lose no request.
	clients []string
}

// TestGracefulStopWithHelm replaces each process on the pods' paths. It is not parallel, because it measures how fast pods start.
func TestGracefulStopWithHelm(t *testing.T) {
	testbed.Long(t)
	g := installGracefulStops(t)
	g.startClients()

	// The load balancer sends both hosts to one pod, so one of the first two deletions also closes a forwarded link.
	for _, slot := range []int{0, 1, 0, 0} {
		g.requireNoLoss(fmt.Sprint("deletion of the pod of slot ", slot), func() { g.Kubectl("delete", "pod", fmt.Sprint(g.Object, "-", slot)) })
	}
	g.deleteSlotUnderLongConnection()
	g.deleteNamedNode()
	g.deleteGateway()
	g.requireNoLoss("restart of a host", func() { g.first.SwitchHostBinary(t, g.first.HostBinary) })
	g.requireNoLoss("self-upgrade of a host", func() {
		g.worker.Kubectl("annotate", "node", g.first.NodeName, upgrade.AnnotationHold+"-")
		framework.AwaitHostVersion(g.worker, framework.ImageVersion, g.first.NodeName)
	})

	g.Helm("uninstall", g.Name, "--namespace", g.Namespace)
	poll.Eventually(t, framework.Timeout, "a node without the gateway's interface, route and table", func() error {
		if left := testnet.GatewayObjects(g.worker); left != "" {
			return fmt.Errorf("the node still has:\n%s", left)
		}
		return nil
	})
}

func installGracefulStops(t *testing.T) *gracefulStops {
	const pool = "tide"
	worker := testnet.StartCluster(t, testbed.Options{})
	g := &gracefulStops{HelmPool: testpool.InstallHelmPool(t, worker.Node, pool), worker: worker}
	g.named = testnet.CreateIsolatedHost(t, worker, "edge", func(node *framework.Node) { node.Bare, node.Bootstrap = true, false })
	secret, link := framework.LinkValues(t, g.named.Node)
	g.Kubectl(append([]string{"create", "secret", "generic", framework.LinkSecret}, secret...)...)
	expose := fmt.Sprintf("    expose: [{name: exposed, port: 9000, servicePort: 80, target: '%s/on-edge:tcp'}]\n", worker.Namespace)
	values := filepath.Join(t.TempDir(), "values.yaml")
	framework.Must(t, os.WriteFile(values, []byte("nodes:\n  - name: edge\n"+expose+link), 0o600))
	g.Values = append(g.Values, values)
	g.Set = append(g.Set, "pools[0].size=2", "pools[0].releaseAfter=10m", "gateway.enabled=true", "gateway.namespace="+worker.Namespace)
	g.Helm("upgrade", append(g.Args(), "--set", "hostUpgrades.maxParallel=0", "--wait", "--timeout", framework.HelmTimeout)...)

	// Each machine has the name of the Node that it becomes.
	first, second := g.Boot(pool+"-0"), g.Boot(pool+"-1")
	framework.AllowUpgrades(t, first)
	framework.Must(t, g.Join(first))
	framework.AwaitUpgradeState(worker, first.NodeName, upgrade.Waiting, "paused")
	worker.Kubectl("annotate", "node", first.NodeName, upgrade.AnnotationHold+"=true")
	framework.Must(t, g.Join(second))
	framework.AwaitUpgradeState(worker, first.NodeName, upgrade.Held, "")
	g.Helm("upgrade", append(g.Args(), "--set", "hostUpgrades.maxParallel=1", "--wait", "--timeout", framework.HelmTimeout)...)
	g.first = &framework.Fixture{T: t, Node: first, Namespace: worker.Namespace, MarkDir: worker.MarkDir}
	g.second = &framework.Fixture{T: t, Node: second, Namespace: worker.Namespace, MarkDir: worker.MarkDir}
	return g
}

// startClients starts requests from and to each host, and between the pool's hosts. Each request resolves a Service's name.
func (g *gracefulStops) startClients() {
	hosts := []*framework.Fixture{g.first, g.second, g.named}
	for _, f := range hosts {
		f.CreatePod(testnet.BackendPod(f, "on-"+f.NodeName, testnet.InGroups("on-"+f.NodeName)))
		testnet.CreateService(f, "on-"+f.NodeName, "on-"+f.NodeName)
	}
	for _, f := range hosts {
		g.clients = append(g.clients, startSlowClient(f, "from-"+f.NodeName, "single:80"))
		g.clients = append(g.clients, startSlowClient(g.worker, "to-"+f.NodeName, "on-"+f.NodeName+":80"))
	}
	g.clients = append(g.clients, startSlowClient(g.first, "host-to-host", "on-"+g.second.NodeName+":80"))
	for _, client := range g.clients {
		g.worker.AwaitMarkLines(client, 1)
	}
}

// startSlowClient runs netprobe slow in a new pod once its address responds, and returns the name of its log.
func startSlowClient(f *framework.Fixture, name, address string) string {
	f.Helper()
	const script = "until %[1]s name tcp %[2]s 1; do sleep 0.5; done; exec %[1]s slow %[2]s >>/marks/%[3]s"
	f.CreatePod(f.NewPod(name, fmt.Sprintf(script, testnet.Netprobe, address, name), framework.TolerateAllTaints, framework.WithGracePeriod(0)))
	return name
}

// requireNoLoss checks the requests from just before stop until every client has connected again.
func (g *gracefulStops) requireNoLoss(what string, stop func()) {
	g.Helper()
	from := time.Now().Add(-2 * time.Second)
	stop()
	stopped := time.Now()
	for _, client := range g.clients {
		g.slowRequests(client, from, stopped)
	}
	recovered := time.Now()
	var waits []string
	for _, client := range g.clients {
		wait, failed := g.slowRequests(client, from, recovered)
		waits = append(waits, fmt.Sprintf("%s %.1f s", client, wait.Seconds()))
		if len(failed) > 0 || wait > gracefulWait {
			g.Errorf("%s: %s waited for up to %v (limit: %v), and lost %d requests: %q", what, client, wait, gracefulWait, len(failed), failed)
		}
	}
	g.Logf("%s: the longest waits were: %s", what, strings.Join(waits, ", "))
}

// slowRequests waits for the requests that a client started between two times. It returns their longest wait, and those that failed.
func (g *gracefulStops) slowRequests(client string, from, to time.Time) (longest time.Duration, failed []string) {
	g.Helper()
	poll.Eventually(g.T, framework.Timeout, "the requests of "+client, func() error {
		longest, failed = 0, nil
		for line := range strings.Lines(g.worker.ReadMark(client)) {
			var start, wait int64
			var result string
			if _, err := fmt.Sscan(line, &start, &wait, &result); err != nil {
				return fmt.Errorf("parsing %q: %w", line, err)
			}
			if start > to.UnixMilli() {
				return nil
			}
			if start < from.UnixMilli() {
				continue
			}
			longest = max(longest, time.Duration(wait)*time.Millisecond)
			if result != "ok" {
				failed = append(failed, line)
			}
		}
		return poll.ErrNotYet
	})
	return longest, failed
}

// deleteSlotUnderLongConnection covers the longest drain, and checks that it ends with a reset.
func (g *gracefulStops) deleteSlotUnderLongConnection() {
	const name = "long-lived"
	g.first.CreatePod(g.first.NewPod(name, "exec "+testnet.Netprobe+" hold single:80 >>/marks/"+name+" 2>&1", framework.TolerateAllTaints, framework.WithRestartPolicy(v1.RestartPolicyNever)))
	g.first.AwaitMarkLines(name, 1)
	g.requireNoLoss("deletion of the pod of slot 0 under a long-lived connection", func() { g.Kubectl("delete", "pod", g.Object+"-0") })
	if end := strings.ReplaceAll(g.first.ReadMark(name), "echo\n", ""); !strings.Contains(end, "connection reset by peer") {
		g.Errorf("the long-lived connection ended with %q, want a reset", end)
	}
}

// deleteNamedNode also checks the requests in flight at an exposed port. kube-proxy rejects later ones, until the next pod is ready.
func (g *gracefulStops) deleteNamedNode() {
	client := startSlowClient(g.worker, "to-exposed", "exposed."+g.Namespace+":80")
	g.worker.AwaitMarkLines(client, 1)
	deleted := time.Now()
	g.requireNoLoss("deletion of a named node's pod", func() { g.Kubectl("delete", "pod", "-l", "expose.tombolo.dev/exposed") })
	if _, failed := g.slowRequests(client, time.Time{}, deleted); len(failed) > 0 {
		g.Errorf("the exposed port lost requests in flight: %q", failed)
	}
}

// deleteGateway also checks that no packet for the pool leaves the node.
func (g *gracefulStops) deleteGateway() {
	testnet.InNetwork(g.worker, fmt.Sprintf(`nft 'add table ip leaks; add chain ip leaks out { type filter hook postrouting priority 200; }
		add rule ip leaks out ip daddr %s oifname != "tombolo-gw" counter drop'`, testbed.TomboloPool()))
	g.requireNoLoss("deletion of the gateway's pod", func() {
		g.worker.Kubectl("delete", "pod", "-l", "app.kubernetes.io/name=tombolo-gateway")
	})
	if rules := testnet.InNetwork(g.worker, "nft list table ip leaks; nft delete table ip leaks"); !strings.Contains(rules, "packets 0 ") {
		g.Errorf("packets for the pool took another route:\n%s", rules)
	}
}
