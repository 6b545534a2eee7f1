// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/offline/checkpoint"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// OfflineNetwork is a host with four pods, each behind a Service of its name.
type OfflineNetwork struct {
	*framework.Fixture
	filtered bool
	// A NetworkPolicy lets only caller and unattended reach server. late is ready while its mark exists. unattended is not in the checkpoint.
	Unattended, Caller, Server, Late *v1.Pod
}

// StartOfflineNetwork adds a host with offline operation, and its pods, to the cluster of StartCluster.
func StartOfflineNetwork(t *testing.T, cluster *framework.Fixture, name string, builtIn bool) *OfflineNetwork {
	t.Helper()
	f := CreateIsolatedHost(t, cluster, name, func(node *framework.Node) { node.Bare, node.HostArgs = builtIn, []string{"--offline-max=1h"} })
	n := &OfflineNetwork{Fixture: f, filtered: builtIn}
	(&Mesh{Fixture: f}).grant(f.AccountNamespace, f.ServiceAccount, watchRule("", "pods", "namespaces"), watchRule("networking.k8s.io", "networkpolicies"))
	RunNode(f, "--offline", "--cluster-network=on", fmt.Sprintf("--network-policy=%t", builtIn))
	framework.Must(t, f.AwaitNodeReady(t.Context()))
	trusted := name + "-trusted"
	serve := func(role string, edit ...func(*v1.Pod)) *v1.Pod {
		own := name + "-" + role
		CreateService(f, own, own)
		return f.CreatePod(f.NewPod(own, "exec "+Netprobe+" serve", append(edit, framework.TolerateAllTaints, InGroups(own))...))
	}
	// This pod has the first address, which another pod gets after the reboot.
	n.Unattended = f.AwaitPodReady(serve("unattended", InGroups(trusted), func(p *v1.Pod) {
		p.Annotations = map[string]string{checkpoint.Annotation: checkpoint.Never}
	}))
	n.Caller, n.Server = serve("caller", InGroups(trusted)), serve("server")
	n.Late = f.AwaitPhase(serve("late", framework.WithReadinessProbe(framework.NewProbe(1, framework.ExecHandler("test -e /marks/"+name+"-late")))), v1.PodRunning)
	n.AwaitStored(f.AwaitPodReady(n.Caller), f.AwaitPodReady(n.Server), n.Late)
	_, err := f.Client().NetworkingV1().NetworkPolicies(f.Namespace).Create(t.Context(), &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *GroupSelector(n.Server.Name),
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: GroupSelector(trusted)}}}},
		},
	}, metav1.CreateOptions{})
	framework.Must(t, err)
	if builtIn {
		n.AwaitFailure(n.Late, Address(n.SandboxIP(n.Server), BackendPort), ConnectionRefused)
	}
	CreateService(f, name+"-members", n.Server.Name, func(s *v1.ServiceSpec) { s.ClusterIP = v1.ClusterIPNone })
	CreateService(f, name+"-peers", n.Late.Name, func(s *v1.ServiceSpec) { s.ClusterIP, s.PublishNotReadyAddresses = v1.ClusterIPNone, true })
	for _, service := range []string{"unattended", "server", "late", "members", "peers"} {
		AwaitStoredService(f, name+"-"+service)
	}
	return n
}

// AwaitStoredService waits until the checkpoint has a Service's name. The node writes the checkpoint after the Service starts to work.
func AwaitStoredService(f *framework.Fixture, service string) {
	f.Helper()
	poll.Eventually(f.T, framework.Timeout, "Service "+service+" in the checkpoint", func() error {
		entry, err := os.ReadFile(filepath.Join(f.RootDir(), checkpoint.Dir, "entries", checkpoint.NetworkKey))
		if err == nil && !strings.Contains(string(entry), service+".") {
			return poll.ErrNotYet
		}
		return err
	})
}

// AwaitStored waits until the pods are in the host's checkpoint.
func (n *OfflineNetwork) AwaitStored(pods ...*v1.Pod) {
	n.Helper()
	for _, pod := range pods {
		poll.Eventually(n.T, framework.Timeout, "pod "+pod.Name+" in the checkpoint", func() error {
			_, err := os.Stat(filepath.Join(n.RootDir(), "pods", string(pod.UID), "plugins", "checkpoint"))
			return err
		})
	}
}

// Check waits for what must work at each stage, and then requires that the NetworkPolicy denies the untrusted pod.
func (n *OfflineNetwork) Check() {
	n.Helper()
	for _, protocol := range BothProtocols() {
		AwaitProbe(n.Fixture, n.Caller, "name "+protocol+" "+n.Server.Name+":80 1", n.Server.Name)
	}
	AwaitProbe(n.Fixture, n.Caller, "lookup udp "+n.NodeName+"-members", n.SandboxIP(n.Server))
	AwaitProbe(n.Fixture, n.Caller, "lookup udp "+n.NodeName+"-peers", n.SandboxIP(n.Late))
	AwaitProbe(n.Fixture, n.Late, "name tcp "+n.Caller.Name+":80 1", n.Caller.Name)
	if n.filtered {
		RequireProbeFails(n.Fixture, n.Late, "connect "+n.Server.Name+":80", ConnectionRefused)
		RequireProbeFails(n.Fixture, n.Late, "connect "+Address(n.SandboxIP(n.Server), BackendPort), ConnectionRefused)
	}
}

// AwaitFailure waits until a pod's connection to an address fails with an error that contains text.
func (n *OfflineNetwork) AwaitFailure(from *v1.Pod, address, text string) {
	n.Helper()
	poll.Eventually(n.T, framework.Timeout, text+" for a connection from "+from.Name+" to "+address, func() error {
		_, err := RunProbe(n.Fixture, from, "connect "+address)
		if err != nil && strings.Contains(err.Error(), text) {
			return nil
		}
		return cmp.Or(err, poll.ErrNotYet)
	})
}

// SandboxIP reads a pod's IP from the runtime, because the API lacks it while the host is offline.
func (n *OfflineNetwork) SandboxIP(pod *v1.Pod) string {
	n.Helper()
	for _, sandbox := range n.Sandboxes(pod) {
		if sandbox.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
			resp, err := n.Runtime.PodSandboxStatus(n.Context(), &runtimeapi.PodSandboxStatusRequest{PodSandboxId: sandbox.GetId()})
			framework.Must(n.T, err)
			return resp.GetStatus().GetNetwork().GetIp()
		}
	}
	n.Fatalf("pod %s has no ready sandbox", pod.Name)
	return ""
}
