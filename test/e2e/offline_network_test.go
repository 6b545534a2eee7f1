// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/offline/checkpoint"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// waitsForLink is the error of a connection to a Service without a local backend while the link is down.
const waitsForLink = "i/o timeout"

// TestOfflineNetwork checks same-host Services, their names and NetworkPolicy during a link cut, after an offline reboot and after the
// hand-back.
func TestOfflineNetwork(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	cluster := startNetwork(t, testbed.Options{})
	for name, builtIn := range map[string]bool{"built-in": true, "bridge": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startOfflineNetwork(t, cluster, name, builtIn)
			setLinkCut(n.tester, "-I")
			n.put(n.late.Name)
			awaitProbe(n.tester, n.caller, "name tcp "+n.late.Name+":80 1", n.late.Name) // only the offline engine can have made it a backend
			n.check()
			awaitProbe(n.tester, n.caller, "name tcp "+n.unattended.Name+":80 1", n.unattended.Name)
			must(t, os.Remove(n.mark(n.late.Name)))
			n.awaitFailure(n.caller, n.late.Name+":80", waitsForLink)

			attended := []*v1.Pod{n.caller, n.server, n.late}
			n.rebootOffline(attended...)
			if stale := n.unattended.Status.PodIP; builtIn && !slices.ContainsFunc(attended, func(p *v1.Pod) bool { return n.sandboxIP(p) == stale }) {
				t.Errorf("no pod got the address %s, so the test cannot detect a stale rule", stale)
			}
			n.check()
			requireProbeFails(n.tester, n.caller, "connect "+n.unattended.Name+":80", waitsForLink)
			requireProbeFails(n.tester, n.caller, "connect "+n.late.Name+":80", waitsForLink)
			n.put(n.late.Name)
			awaitProbe(n.tester, n.caller, "name tcp "+n.late.Name+":80 1", n.late.Name)

			setLinkCut(n.tester, "-D")
			awaitProbe(n.tester, n.caller, "name tcp single:80 1", "remote-0")
			awaitProbe(n.tester, n.caller, "name tcp "+n.unattended.Name+":80 1", n.unattended.Name)
			n.check()
		})
	}
	t.Run("cluster network off", func(t *testing.T) {
		t.Parallel()
		k := isolatedSite(t, cluster, "plain", func(s *site) { s.bare, s.hostArgs = true, []string{"--offline-max=1h"} })
		n := &offlineNetwork{tester: k}
		runNode(k, "--offline", "--cluster-network=off")
		must(t, k.awaitReady(t.Context()))
		caller, server := k.create(k.pod("plain-caller", "exec sleep 1d")), k.create(k.pod("plain-server", "exec "+netprobe+" serve"))
		n.awaitStored(k.awaitPodReady(caller), k.awaitPodReady(server))
		setLinkCut(k, "-I")
		n.rebootOffline(caller, server)
		awaitProbe(k, caller, "name tcp "+endpoint(n.sandboxIP(server), backendPort)+" 1", server.Name)
		awaitInternet(k, caller, "www")
	})
}

// offlineNetwork is a host with four pods, each behind a Service of its name.
type offlineNetwork struct {
	*tester
	filtered bool
	// A NetworkPolicy lets only caller and unattended reach server. late is ready while its mark exists. unattended is not in the checkpoint.
	unattended, caller, server, late *v1.Pod
}

func startOfflineNetwork(t *testing.T, cluster *tester, name string, builtIn bool) *offlineNetwork {
	t.Helper()
	k := isolatedSite(t, cluster, name, func(s *site) { s.bare, s.hostArgs = builtIn, []string{"--offline-max=1h"} })
	n := &offlineNetwork{tester: k, filtered: builtIn}
	(&mesh{tester: k}).grant(k.account, k.serviceAccount, watchRule("", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
	runNode(k, "--offline", "--cluster-network=on", fmt.Sprintf("--network-policy=%t", builtIn))
	must(t, k.awaitReady(t.Context()))
	trusted := name + "-trusted"
	serve := func(role string, edit ...func(*v1.Pod)) *v1.Pod {
		own := name + "-" + role
		createService(k, own, own)
		return k.create(k.pod(own, "exec "+netprobe+" serve", append(edit, everywhere, behind(own))...))
	}
	// This pod has the first address, which another pod gets after the reboot.
	n.unattended = k.awaitPodReady(serve("unattended", behind(trusted), func(p *v1.Pod) {
		p.Annotations = map[string]string{checkpoint.Annotation: checkpoint.Never}
	}))
	n.caller, n.server = serve("caller", behind(trusted)), serve("server")
	n.late = k.awaitPhase(serve("late", readiness(probe(1, execHandler("test -e /marks/"+name+"-late")))), v1.PodRunning)
	n.awaitStored(k.awaitPodReady(n.caller), k.awaitPodReady(n.server), n.late)
	_, err := k.client().NetworkingV1().NetworkPolicies(k.namespace).Create(t.Context(), &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *groupSelector(n.server.Name),
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: groupSelector(trusted)}}}},
		},
	}, metav1.CreateOptions{})
	must(t, err)
	if builtIn {
		n.awaitFailure(n.late, endpoint(n.sandboxIP(n.server), backendPort), refused)
	}
	createService(k, name+"-members", n.server.Name, func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	createService(k, name+"-peers", n.late.Name, func(s *v1.ServiceSpec) { s.ClusterIP, s.PublishNotReadyAddresses = v1.ClusterIPNone, true })
	for _, service := range []string{"unattended", "server", "late", "members", "peers"} {
		awaitStoredService(k, name+"-"+service)
	}
	return n
}

// awaitStoredService waits until the checkpoint has a Service's name. The node writes the checkpoint after the Service starts to work.
func awaitStoredService(k *tester, service string) {
	k.Helper()
	eventually(k.T, usual, "Service "+service+" in the checkpoint", func() error {
		entry, err := os.ReadFile(filepath.Join(k.rootDir(), checkpoint.Dir, "entries", checkpoint.NetworkKey))
		if err == nil && !strings.Contains(string(entry), service+".") {
			return errNotYet
		}
		return err
	})
}

func (n *offlineNetwork) awaitStored(pods ...*v1.Pod) {
	n.Helper()
	for _, pod := range pods {
		eventually(n.T, usual, "pod "+pod.Name+" in the checkpoint", func() error {
			_, err := os.Stat(filepath.Join(n.rootDir(), "pods", string(pod.UID), "plugins", "checkpoint"))
			return err
		})
	}
}

// check waits for what must work at each stage, and then requires that the NetworkPolicy denies the untrusted pod.
func (n *offlineNetwork) check() {
	n.Helper()
	for _, protocol := range bothProtocols() {
		awaitProbe(n.tester, n.caller, "name "+protocol+" "+n.server.Name+":80 1", n.server.Name)
	}
	awaitProbe(n.tester, n.caller, "lookup udp "+n.name+"-members", n.sandboxIP(n.server))
	awaitProbe(n.tester, n.caller, "lookup udp "+n.name+"-peers", n.sandboxIP(n.late))
	awaitProbe(n.tester, n.late, "name tcp "+n.caller.Name+":80 1", n.caller.Name)
	if n.filtered {
		requireProbeFails(n.tester, n.late, "connect "+n.server.Name+":80", refused)
		requireProbeFails(n.tester, n.late, "connect "+endpoint(n.sandboxIP(n.server), backendPort), refused)
	}
}

func (n *offlineNetwork) awaitFailure(from *v1.Pod, address, text string) {
	n.Helper()
	eventually(n.T, usual, text+" for a connection from "+from.Name+" to "+address, func() error {
		_, err := runProbe(n.tester, from, "connect "+address)
		if err != nil && strings.Contains(err.Error(), text) {
			return nil
		}
		return cmp.Or(err, errNotYet)
	})
}

// sandboxIP reads a pod's IP from the runtime, because the API lacks it while the host is offline.
func (n *offlineNetwork) sandboxIP(pod *v1.Pod) string {
	n.Helper()
	for _, sandbox := range n.sandboxes(pod) {
		if sandbox.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
			resp, err := n.runtime.PodSandboxStatus(n.Context(), &runtimeapi.PodSandboxStatusRequest{PodSandboxId: sandbox.GetId()})
			must(n.T, err)
			return resp.GetStatus().GetNetwork().GetIp()
		}
	}
	n.Fatalf("pod %s has no ready sandbox", pod.Name)
	return ""
}

// loseVolatileState runs on the host. The hosts of a testbed share the PID namespace, so the UTS namespace identifies the DNS process.
const loseVolatileState = `for p in /proc/[0-9]*; do
	if [ "$p/ns/uts" -ef /proc/self/ns/uts ] && [ "$(cat "$p/comm")" = tombolo-dns ]; then kill -KILL "${p#/proc/}"; fi
done
ip link delete tombolo0
for bridge in $(ip -brief link show type bridge | cut -d ' ' -f 1); do ip link delete "$bridge"; done
umount /run/tombolo/router "$1/offline/memory"
rm -r /run/tombolo`

// rebootOffline emulates a reboot, and waits until the offline engine has started the attended pods.
func (n *offlineNetwork) rebootOffline(attended ...*v1.Pod) {
	n.Helper()
	n.killHost(n.T)
	sandboxes, err := n.runtime.ListPodSandbox(n.Context(), &runtimeapi.ListPodSandboxRequest{})
	must(n.T, err)
	for _, sandbox := range sandboxes.GetItems() {
		_, err := n.runtime.StopPodSandbox(n.Context(), &runtimeapi.StopPodSandboxRequest{PodSandboxId: sandbox.GetId()})
		must(n.T, err)
	}
	_, err = n.host.Exec(n.Context(), "sh", "-ec", loseVolatileState, "sh", n.rootDir())
	must(n.T, err)
	inNetwork(n.tester, `nft list tables | grep tombolo | while read -r table; do nft delete $table; done`)
	must(n.T, n.startHost())
	for _, pod := range attended {
		eventually(n.T, usual, "pod "+pod.Name+" after the reboot", func() error {
			if len(n.running(n.T, pod.UID)) == 0 {
				return errNotYet
			}
			return nil
		})
	}
}
