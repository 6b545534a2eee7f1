// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestFullProfileWithHelm checks what users expect of an ordinary node, with no switch but the profile.
func TestFullProfileWithHelm(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	worker := startNetwork(t, testbed.Options{})
	pool := installHelmPool(t, worker.site, "full")
	// The release's own namespace is restricted by Pod Security.
	pool.Set = []string{"profile=full", "pools[0].size=2", "pools[0].releaseAfter=10m", "gateway.namespace=" + worker.namespace}
	pool.helm("upgrade", append(pool.Args(), "--wait", "--timeout", helmTimeout)...)
	join := func(t *testing.T, name string, hostArgs ...string) *tester {
		s := pool.boot(name)
		s.hostArgs = append(s.hostArgs, hostArgs...)
		must(t, pool.join(s))
		eventually(t, usual, "the Node "+name, func() error {
			_, err := worker.client().CoreV1().Nodes().Get(t.Context(), name, metav1.GetOptions{})
			return err
		})
		return &tester{T: t, site: s, namespace: worker.namespace, dir: worker.dir}
	}
	k := join(t, "full-0")
	ordinary := worker.awaitPodReady(worker.create(backendPod(worker, "ordinary")))
	client := k.awaitPodReady(k.create(backendPod(k, "client")))
	service := "name tcp " + endpoint(clusterIP(k, "single"), servicePort) + " 1"

	t.Run("a NetworkPolicy denies all egress", func(t *testing.T) {
		k := k.part(t)
		denyEgress(k, "denied")
		denied := k.awaitPodReady(k.create(backendPod(k, "denied", behind("denied"))))
		awaitProbe(k, client, service, "remote-0")
		for _, probe := range []string{service, nameOfPod(ordinary), nameOfPod(client)} {
			requireProbeFails(k, denied, probe, "refused")
		}
	})
	t.Run("pods reach each other's IPs, and see the real source", func(t *testing.T) {
		awaitProbe(k.part(t), client, "source tcp "+endpoint(ordinary.Status.PodIP, backendPort), "ordinary "+client.Status.PodIP)
		awaitProbe(worker.part(t), ordinary, nameOfPod(client), "client")
	})
	t.Run("a hostNetwork pod reaches a Service, and the cluster reaches it", func(t *testing.T) {
		k := k.part(t)
		agent := k.awaitPodReady(k.create(backendPod(k, "agent", func(p *v1.Pod) {
			p.Spec.HostNetwork = true
			p.Spec.DNSPolicy = v1.DNSClusterFirstWithHostNet
			p.Spec.Containers[0].Ports = []v1.ContainerPort{{ContainerPort: backendPort}}
		})))
		awaitProbe(k, agent, "name tcp single:80 1", "remote-0")
		name := requireProbe(k, agent, "name tcp "+endpoint("127.0.0.1", backendPort)+" 1")
		awaitProbe(worker.part(t), ordinary, nameOfPod(agent), name)
	})
	t.Run("a host policy denies only what it names", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		allow := func(network string) {
			const policy = "apiVersion: tombolo.dev/v1alpha1\nkind: HostPolicy\nallow: {hostPaths: [{path: %q}], network: {%s}}\n"
			must(t, os.WriteFile(file, fmt.Appendf(nil, policy, worker.dir, network), 0o600))
		}
		allow("installCNI: true")
		k := join(t, "full-1", "--policy", file)
		awaitWarning(k, "ClusterNetworkFailed", "allow.network.capturedCIDRs")
		denyEgress(k, "confined")
		free := k.awaitPodReady(k.create(backendPod(k, "free")))
		confined := k.awaitPodReady(k.create(backendPod(k, "confined", behind("confined"))))
		awaitProbe(k, free, nameOfPod(confined), "confined")
		requireProbeFails(k, confined, nameOfPod(free), "refused")

		allow(fmt.Sprintf("installCNI: true, capturedCIDRs: [%s]", k.env.cluster.ServiceCIDR()))
		k.switchHost(t, k.env.binary)
		awaitProbe(k, free, service, "remote-0")
		for _, text := range []string{"allow.network.hostRoutes", "allow.network.hostInbound", "pods of other nodes"} {
			awaitWarning(k, "ClusterNetworkFailed", text)
		}
	})
}

// nameOfPod returns the netprobe command that requests a backend's name at its IP.
func nameOfPod(pod *v1.Pod) string {
	return "name tcp " + endpoint(pod.Status.PodIP, backendPort) + " 1"
}

func denyEgress(k *tester, group string) {
	k.Helper()
	_, err := k.client().NetworkingV1().NetworkPolicies(k.namespace).Create(k.Context(), &networkingv1.NetworkPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: group},
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{group: "member"}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
		},
	}, metav1.CreateOptions{})
	must(k.T, err)
}
