// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// gracefulWait is how long a new connection may wait while a process is replaced, including its drain.
const gracefulWait = 8 * time.Second

// gracefulStops is a release with a gateway, a pool of two hosts and a named node, under requests that take 1 s.
type gracefulStops struct {
	*helmPool
	worker, first, second, named *tester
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
		g.requireNoLoss(fmt.Sprint("deletion of the pod of slot ", slot), func() { g.kubectl("delete", "pod", fmt.Sprint(g.object, "-", slot)) })
	}
	g.deleteSlotUnderLongConnection()
	g.deleteNamedNode()
	g.deleteGateway()
	g.requireNoLoss("restart of a host", func() { g.first.switchHost(t, g.first.hostBinary) })
	g.requireNoLoss("self-upgrade of a host", func() {
		g.worker.kubectl("annotate", "node", g.first.name, upgrade.AnnotationHold+"-")
		awaitHostVersion(g.worker, imageVersion, g.first.name)
	})

	g.helm("uninstall", g.Name, "--namespace", g.Namespace)
	eventually(t, usual, "a node without the gateway's interface, route and table", func() error {
		if left := gatewayObjects(g.worker); left != "" {
			return fmt.Errorf("the node still has:\n%s", left)
		}
		return nil
	})
}

func installGracefulStops(t *testing.T) *gracefulStops {
	const pool = "tide"
	worker := startNetwork(t, testbed.Options{})
	g := &gracefulStops{helmPool: installHelmPool(t, worker.site, pool), worker: worker}
	g.named = isolatedSite(t, worker, "edge", func(s *site) { s.bare, s.bootstrap = true, false })
	secret, link := linkValues(t, g.named.site)
	g.kubectl(append([]string{"create", "secret", "generic", linkSecret}, secret...)...)
	expose := fmt.Sprintf("    expose: [{name: exposed, port: 9000, servicePort: 80, target: '%s/on-edge:tcp'}]\n", worker.namespace)
	values := filepath.Join(t.TempDir(), "values.yaml")
	must(t, os.WriteFile(values, []byte("nodes:\n  - name: edge\n"+expose+link), 0o600))
	g.Values = append(g.Values, values)
	g.Set = append(g.Set, "pools[0].size=2", "pools[0].releaseAfter=10m", "gateway.enabled=true", "gateway.namespace="+worker.namespace)
	g.helm("upgrade", append(g.Args(), "--set", "hostUpgrades.maxParallel=0", "--wait", "--timeout", helmTimeout)...)

	// Each machine has the name of the Node that it becomes.
	first, second := g.boot(pool+"-0"), g.boot(pool+"-1")
	allowUpgrades(t, first)
	must(t, g.join(first))
	awaitUpgradeState(worker, first.name, upgrade.Waiting, "paused")
	worker.kubectl("annotate", "node", first.name, upgrade.AnnotationHold+"=true")
	must(t, g.join(second))
	awaitUpgradeState(worker, first.name, upgrade.Held, "")
	g.helm("upgrade", append(g.Args(), "--set", "hostUpgrades.maxParallel=1", "--wait", "--timeout", helmTimeout)...)
	g.first = &tester{T: t, site: first, namespace: worker.namespace, dir: worker.dir}
	g.second = &tester{T: t, site: second, namespace: worker.namespace, dir: worker.dir}
	return g
}

// startClients starts requests from and to each host, and between the pool's hosts. Each request resolves a Service's name.
func (g *gracefulStops) startClients() {
	hosts := []*tester{g.first, g.second, g.named}
	for _, k := range hosts {
		k.create(backendPod(k, "on-"+k.name, behind("on-"+k.name)))
		createService(k, "on-"+k.name, "on-"+k.name)
	}
	for _, k := range hosts {
		g.clients = append(g.clients, startSlowClient(k, "from-"+k.name, "single:80"))
		g.clients = append(g.clients, startSlowClient(g.worker, "to-"+k.name, "on-"+k.name+":80"))
	}
	g.clients = append(g.clients, startSlowClient(g.first, "host-to-host", "on-"+g.second.name+":80"))
	for _, client := range g.clients {
		g.worker.awaitLines(client, 1)
	}
}

// startSlowClient runs netprobe slow in a new pod once its address responds, and returns the name of its log.
func startSlowClient(k *tester, name, address string) string {
	k.Helper()
	const script = "until %[1]s name tcp %[2]s 1; do sleep 0.5; done; exec %[1]s slow %[2]s >>/marks/%[3]s"
	k.create(k.pod(name, fmt.Sprintf(script, netprobe, address, name), everywhere, grace(0)))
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
	eventually(g.T, usual, "the requests of "+client, func() error {
		longest, failed = 0, nil
		for line := range strings.Lines(g.worker.read(client)) {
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
		return errNotYet
	})
	return longest, failed
}

// deleteSlotUnderLongConnection covers the longest drain, and checks that it ends with a reset.
func (g *gracefulStops) deleteSlotUnderLongConnection() {
	const name = "long-lived"
	g.first.create(g.first.pod(name, "exec "+netprobe+" hold single:80 >>/marks/"+name+" 2>&1", everywhere, restart(v1.RestartPolicyNever)))
	g.first.awaitLines(name, 1)
	g.requireNoLoss("deletion of the pod of slot 0 under a long-lived connection", func() { g.kubectl("delete", "pod", g.object+"-0") })
	if end := strings.ReplaceAll(g.first.read(name), "echo\n", ""); !strings.Contains(end, "connection reset by peer") {
		g.Errorf("the long-lived connection ended with %q, want a reset", end)
	}
}

// deleteNamedNode also checks the requests in flight at an exposed port. kube-proxy rejects later ones, until the next pod is ready.
func (g *gracefulStops) deleteNamedNode() {
	client := startSlowClient(g.worker, "to-exposed", "exposed."+g.Namespace+":80")
	g.worker.awaitLines(client, 1)
	deleted := time.Now()
	g.requireNoLoss("deletion of a named node's pod", func() { g.kubectl("delete", "pod", "-l", "expose.tombolo.dev/exposed") })
	if _, failed := g.slowRequests(client, time.Time{}, deleted); len(failed) > 0 {
		g.Errorf("the exposed port lost requests in flight: %q", failed)
	}
}

// deleteGateway also checks that no packet for the pool leaves the node.
func (g *gracefulStops) deleteGateway() {
	inNetwork(g.worker, fmt.Sprintf(`nft 'add table ip leaks; add chain ip leaks out { type filter hook postrouting priority 200; }
		add rule ip leaks out ip daddr %s oifname != "tombolo-gw" counter drop'`, testbed.TomboloPool()))
	g.requireNoLoss("deletion of the gateway's pod", func() {
		g.worker.kubectl("delete", "pod", "-l", "app.kubernetes.io/name=tombolo-gateway")
	})
	if rules := inNetwork(g.worker, "nft list table ip leaks; nft delete table ip leaks"); !strings.Contains(rules, "packets 0 ") {
		g.Errorf("packets for the pool took another route:\n%s", rules)
	}
}
