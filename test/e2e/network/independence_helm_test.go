// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/framework/testnet"
	"github.com/tombolo-dev/tombolo/test/framework/testpool"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// fullProfileHost is a host of a pool with the full profile. Its LAN lies in the Service CIDR.
type fullProfileHost struct {
	*framework.Fixture
	worker *framework.Fixture
	pool   *testpool.HelmPool
	lan    netip.Prefix
	// ordinary runs on the worker, and guest on the host.
	ordinary, guest *v1.Pod
}

func TestNothingCutsOffAHostWithTheFullProfile(t *testing.T) {
	t.Parallel()
	host := startFullProfileHost(t)
	for _, step := range []struct {
		name string
		run  func(fullProfileHost)
	}{
		{"a LAN in the Service CIDR affects only the addresses that collide", testLANInServiceCIDR},
		{"a deleted pod's flows do not reach the next pod with its IP", testReusedAddress},
		{"the link returns although the pool's address is in a Service CIDR", testPoolAddressInServiceCIDR},
		{"traffic returns although a webhook for Nodes fails", testWebhookForNodes},
	} {
		t.Run(step.name, func(t *testing.T) {
			sub := host
			sub.Fixture, sub.worker = host.Subtest(t), host.worker.Subtest(t)
			step.run(sub)
		})
	}
}

func startFullProfileHost(t *testing.T) fullProfileHost {
	worker := testnet.StartCluster(t, testbed.Options{})
	pool := testpool.InstallHelmPool(t, worker.Node, "lone")
	pool.Set = []string{"profile=full", "pools[0].releaseAfter=10m", "gateway.namespace=" + worker.Namespace}
	pool.Helm("upgrade", append(pool.Args(), "--wait", "--timeout", framework.HelmTimeout)...)
	// The API server allocates the first 64 addresses of the Service CIDR last.
	h := fullProfileHost{worker: worker, pool: pool, lan: networkpb.Subnet(worker.Env.Cluster.ServiceCIDR(), 28, 2)}
	node := pool.Boot("lone-0")
	_, err := node.Host.Exec(t.Context(), "ip", "address", "add", netip.PrefixFrom(h.lan.Addr().Next(), h.lan.Bits()).String(), "dev", "eth0")
	framework.Must(t, err)
	h.Fixture = pool.JoinBeside(worker, node)
	h.ordinary = worker.AwaitPodReady(worker.CreatePod(testnet.BackendPod(worker, "ordinary")))
	h.guest = h.AwaitPodReady(h.CreatePod(testnet.BackendPod(h.Fixture, "guest", testnet.InGroups("guest"))))
	testnet.CreateService(h.Fixture, "guest", "guest")
	h.awaitTraffic()
	return h
}

func (h fullProfileHost) awaitTraffic() {
	h.Helper()
	testnet.AwaitProbe(h.Fixture, h.guest, nameOfPod(h.ordinary), h.ordinary.Name)
	testnet.AwaitProbe(h.worker, h.ordinary, nameOfPod(h.guest), h.guest.Name)
}

func (h fullProfileHost) replaceNodePod() {
	h.Helper()
	h.pool.Kubectl("delete", "pod", h.pool.Object+"-0")
	h.awaitTraffic()
}

func testLANInServiceCIDR(h fullProfileHost) {
	agent := h.AwaitPodReady(h.CreatePod(testnet.BackendPod(h.Fixture, "agent", func(p *v1.Pod) { p.Spec.HostNetwork = true })))
	testnet.AwaitProbe(h.Fixture, agent, "name tcp "+testnet.Address(testnet.ClusterIP(h.Fixture, "single"), testnet.ServicePort)+" 1", "remote-0")
	own := h.lan.Addr().Next()
	testnet.RequireProbe(h.Fixture, h.guest, "connect "+testnet.Address(own.String(), testnet.BackendPort))
	if events := h.Kubectl("get", "events", "--all-namespaces", "--field-selector=reason=NetworkOverlap", "-o", "name"); events != "" {
		h.Errorf("the Node has warnings although no address collides: %s", events)
	}
	colliding := testnet.CreateService(h.Fixture, "colliding", "single", func(s *v1.ServiceSpec) { s.ClusterIP = own.Next().String() })
	testnet.AwaitProbe(h.Fixture, h.guest, "name tcp "+testnet.Address(colliding, testnet.ServicePort)+" 1", "remote-0")
	awaitWarning(h.Fixture, "NetworkOverlap", colliding)
}

// testReusedAddress adds a host that has five pod addresses, which it assigns in turn.
func testReusedAddress(h fullProfileHost) {
	f := testnet.CreateIsolatedHost(h.T, h.worker, "small", func(node *framework.Node) { node.Bare = true })
	f.Kubectl("create", "clusterrole", "policies", "--verb=list,watch", "--resource=pods,namespaces,networkpolicies.networking.k8s.io")
	f.Kubectl("create", "clusterrolebinding", "policies", "--clusterrole=policies", "--serviceaccount="+f.AccountNamespace+":"+f.ServiceAccount)
	// The label keeps away the gateway, which would take one of the five places.
	testnet.RunNode(f, "--network-policy", "--pod-cidr=10.251.255.0/29", "--node-labels=tombolo.dev/virtual-node=true")
	first := f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, "first")))
	script := fmt.Sprintf("exec %s datagrams %s >/marks/sender", testnet.Netprobe, testnet.Address(first.Status.PodIP, testnet.BackendPort))
	f.CreatePod(f.NewPod("sender", script, framework.TolerateAllTaints))
	awaitAttempts := func() { f.AwaitMarkLines("sender", strings.Count(f.ReadMark("sender"), "\n")+3) }
	for i := range 3 {
		f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, fmt.Sprint("filler-", i))))
	}
	awaitAttempts()
	testnet.CreatePolicy(f, "next", "next", networkingv1.NetworkPolicySpec{}) // denies all ingress
	f.DeletePod(first)
	f.AwaitPodGone(first, framework.Timeout)
	next := f.AwaitPodReady(f.CreatePod(testnet.BackendPod(f, "next", testnet.InGroups("next"))))
	if next.Status.PodIP != first.Status.PodIP {
		f.Fatalf("the next pod has %s instead of %s", next.Status.PodIP, first.Status.PodIP)
	}
	awaitAttempts()
	if responses := f.ReadMark("sender"); !strings.Contains(responses, first.Name) || strings.Contains(responses, next.Name) {
		f.Errorf("the sender got these responses, want only the first pod's: %q", responses)
	}
}

func testPoolAddressInServiceCIDR(h fullProfileHost) {
	pool := netip.MustParseAddrPort(h.pool.Endpoint.ListenAddress()).Addr()
	_, err := h.Client().NetworkingV1().ServiceCIDRs().Create(h.Context(), &networkingv1.ServiceCIDR{
		Name: "around-the-pool",
		Spec: networkingv1.ServiceCIDRSpec{CIDRs: []string{netip.PrefixFrom(pool, 30).Masked().String()}},
	}, metav1.CreateOptions{})
	framework.Must(h.T, err)
	poll.Eventually(h.T, framework.Timeout, "the host's route to that CIDR", func() error {
		route, err := h.Host.Exec(h.Context(), "ip", "route", "get", pool.String())
		if err == nil && !strings.Contains(route, "tombolo0") {
			return fmt.Errorf("the route is %q", route)
		}
		return err
	})
	h.replaceNodePod()
}

// createWebhook registers a fail-closed webhook for Nodes at the pod guest, which rejects every request because it has no TLS.
func (h fullProfileHost) createWebhook() {
	h.Helper()
	const manifest = `---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: nodes}
webhooks:
  - name: nodes.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 1
    clientConfig: {service: {namespace: %s, name: guest, port: 81}}
    rules: [{operations: [UPDATE], apiGroups: [""], apiVersions: [v1], resources: [nodes]}]
    objectSelector: {matchExpressions: [{key: tombolo.dev/virtual-node, operator: Exists}]}
`
	_, err := h.TryKubectl(strings.NewReader(fmt.Sprintf(manifest, h.Namespace)), "create", "-f", "-")
	framework.Must(h.T, err)
}

func testWebhookForNodes(h fullProfileHost) {
	h.createWebhook()
	defer h.Kubectl("delete", "validatingwebhookconfiguration", "nodes")
	poll.Eventually(h.T, framework.Timeout, "the webhook's rejection", func() error {
		if _, err := h.TryKubectl(nil, "annotate", "--dry-run=server", "node", h.NodeName, "a=b"); err == nil {
			return poll.ErrNotYet
		}
		return nil
	})
	h.replaceNodePod()
}
