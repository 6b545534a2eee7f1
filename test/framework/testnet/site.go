// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// SiteResync bounds the wait for a state that the node learns in its next periodic reconciliation.
const SiteResync = time.Minute + framework.Timeout

// Site is two Tombolo hosts in one LAN, which have no route to each other's pods. ClientPod and StrangerPod run on East, and ServerPod
// on West.
type Site struct {
	*Mesh
	East, West                        *framework.Node
	ClientPod, StrangerPod, ServerPod Peer
}

// StartSite adds two hosts with the same site label, and their pods, to the cluster of StartCluster.
func StartSite(t *testing.T, cluster *framework.Fixture) Site {
	t.Helper()
	l := Site{Mesh: &Mesh{Fixture: cluster.Subtest(t)}}
	start := func(name string) *framework.Node {
		f := CreateIsolatedHost(t, l.Fixture, name, func(node *framework.Node) {
			node.Bare, node.OwnNodeIP, node.HostArgs = true, true, []string{"--offline-max=1h"}
		})
		l.grant(f.AccountNamespace, f.ServiceAccount, watchRule("", "nodes", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
		RunNode(f, "--address", f.NodeIP.String(), "--network-policy", "--offline", "--node-labels=tombolo.dev/site=berlin")
		return f.Node
	}
	l.East, l.West = start("east"), start("west")
	framework.Must(t, errors.Join(l.East.AwaitNodeReady(t.Context()), l.West.AwaitNodeReady(t.Context())))
	pods := []*v1.Pod{l.CreateBackend(l.East, "client", InGroups("trusted")), l.CreateBackend(l.East, "stranger"), l.CreateBackend(l.West, "server")}
	l.ClientPod, l.StrangerPod, l.ServerPod = l.NewPeer(l.East, pods[0]), l.NewPeer(l.East, pods[1]), l.NewPeer(l.West, pods[2])
	return l
}

// OnBothHosts calls do for each of the two hosts.
func (l Site) OnBothHosts(do func(*framework.Fixture)) {
	l.Helper()
	do(l.FixtureOn(l.East))
	do(l.FixtureOn(l.West))
}

// RestartHost kills tombolo host and starts it again.
func (l Site) RestartHost(f *framework.Fixture) {
	l.Helper()
	f.KillHostProcess(l.T)
	framework.Must(l.T, f.StartHostProcess())
}

// AwaitRoute waits until the pods reach each other by address and by Service, either without a payload byte on a link, or over both.
func (l Site) AwaitRoute(direct bool) {
	l.Helper()
	l.AwaitPath(l.ClientPod, l.ServerPod)
	l.AwaitPath(l.ServerPod, l.ClientPod)
	const size = 1 << 20
	probes := []string{fmt.Sprint("upload ", l.ServerPod.Backend(), " ", size), fmt.Sprint("download ", l.Frontend("server"), " ", size),
		"name udp " + l.ServerPod.Backend() + " 1", "name udp " + l.Frontend("server") + " 1"}
	bytes := func(node *framework.Node) float64 {
		return framework.MetricSum(l.T, framework.ScrapeNode(l.FixtureOn(node)), "tombolo_network_bytes_total")
	}
	poll.Eventually(l.T, framework.Timeout, fmt.Sprintf("traffic with direct=%t", direct), func() error {
		east, west := bytes(l.East), bytes(l.West)
		for _, args := range probes {
			if _, err := l.Probe(l.ClientPod, args); err != nil {
				return err
			}
		}
		if east, west = bytes(l.East)-east, bytes(l.West)-west; direct && east+west != 0 || !direct && min(east, west) < 2*size {
			return fmt.Errorf("the links carried %.0f and %.0f bytes", east, west)
		}
		return nil
	})
}

// AwaitGauge waits until a metric of a node has a value.
func (l Site) AwaitGauge(node *framework.Node, name string, want float64) {
	l.Helper()
	poll.Eventually(l.T, SiteResync, name+" of node "+node.NodeName, func() error {
		if got := framework.MetricSum(l.T, framework.ScrapeNode(l.FixtureOn(node)), name); got != want {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// HoldConnections starts two connections to the server, each as the first action of a new pod. The result waits until both carry more data.
func (l Site) HoldConnections() (requireAlive func()) {
	names := []string{"hold-pod", "hold-service"}
	for i, address := range []string{l.ServerPod.Backend(), l.Frontend("server")} {
		script := fmt.Sprintf("exec %s hold %s >/marks/%s 2>&1", Netprobe, address, names[i])
		l.CreatePod(l.FixtureOn(l.East).NewPod(names[i], script, framework.TolerateAllTaints, InGroups("trusted"), framework.WithRestartPolicy(v1.RestartPolicyNever)))
		l.AwaitMarkLines(names[i], 1)
	}
	return func() {
		l.Helper()
		for _, name := range names {
			before := len(l.ReadMark(name))
			poll.Eventually(l.T, framework.Timeout, "an echo in pod "+name, func() error {
				out := l.ReadMark(name)
				if problem := strings.ReplaceAll(out, "echo\n", ""); problem != "" {
					l.Fatalf("the connection of pod %s failed: %s", name, problem)
				}
				if len(out) < before+2*len("echo\n") {
					return poll.ErrNotYet
				}
				return nil
			})
		}
	}
}
