// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestGatewayWithHelm installs the chart for a bare, isolated host, first with an exposed Service and then with the gateway. The node
// pod and the gateway run on a kubelet node.
func TestGatewayWithHelm(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	worker := startNetwork(t, testbed.Options{})
	must(t, worker.env.importImage(t, worker.site))
	k := isolatedSite(t, worker, "edge", func(s *site) { s.bare, s.bootstrap = true, false })
	r := newRelease(t, worker.site, k.site)
	for i, protocol := range []string{"tcp", "udp"} {
		entry := fmt.Sprintf("nodes[0].expose[%d].", i)
		r.Set = append(r.Set, entry+"name=by-"+protocol, fmt.Sprint(entry, "port=", 9000+i), entry+"servicePort=80",
			entry+"protocol="+strings.ToUpper(protocol), entry+"target="+k.namespace+"/on-host:"+protocol)
	}
	r.helm("install", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
	backend := k.hold(k.create(backendPod(k, "on-host", behind("on-host"))))
	createService(k, "on-host", "on-host")
	client, err := k.client().CoreV1().Pods(k.namespace).Get(t.Context(), "remote-0", metav1.GetOptions{})
	must(t, err)
	requireExposed := func() {
		t.Helper()
		for _, protocol := range []string{"tcp", "udp"} {
			awaitProbe(worker, client, fmt.Sprintf("name %[1]s by-%[1]s.%s:80 1", protocol, r.Namespace), backend.pod.Name)
		}
	}
	requireExposed()
	if out, err := runProbe(worker, client, "connect "+endpoint(backend.pod.Status.PodIP, backendPort)); err == nil {
		t.Fatalf("the host's pod is reachable without a gateway: %s", out)
	}

	// The release's namespace is restricted.
	r.Set = append(r.Set, "gateway.enabled=true", "cluster.podToPod=true", "cluster.enforceNetworkPolicy=true")
	_, err = chart.Helm(t.Context(), append([]string{"upgrade", "--kubeconfig", k.env.cluster.Kubeconfig()}, r.Args()...)...)
	if err == nil || !strings.Contains(err.Error(), "enforces the Pod Security level restricted") {
		t.Fatalf("helm upgrade returned %v, want an error about Pod Security", err)
	}
	r.Set = append(r.Set, "gateway.namespace="+k.namespace)
	r.helm("upgrade", append(r.Args(), "--wait", "--timeout", helmTimeout)...)
	requireConfinedGateway(worker)
	for _, protocol := range []string{"tcp", "udp"} {
		for _, address := range []string{"on-host:80", endpoint(backend.pod.Status.PodIP, backendPort)} {
			awaitProbe(worker, client, "name "+protocol+" "+address+" 1", backend.pod.Name)
		}
	}
	requireExposed()
	// This needs the permissions of cluster.podToPod and cluster.enforceNetworkPolicy.
	awaitProbe(k, backend.pod, "name tcp "+endpoint(client.Status.PodIP, unlistedPort)+" 1", client.Name)
	k.requireUnchanged(backend)
	requireNetworkChecks(worker, r.Namespace)

	if found := gatewayObjects(worker); !strings.Contains(found, "table inet tombolo-gw") || !strings.Contains(found, testbed.TomboloPool().String()+" via") {
		t.Errorf("the node lacks the gateway's table or route:\n%s", found)
	}
	r.helm("uninstall", r.Name, "--namespace", r.Namespace)
	eventually(t, usual, "a node without the gateway's interface, route and table", func() error {
		if left := gatewayObjects(worker); left != "" {
			return fmt.Errorf("the node still has:\n%s", left)
		}
		return nil
	})
	eventually(t, usual, "a cluster without the release's objects", r.nothingLeft)
}

// requireConfinedGateway checks that the only gateway pod runs on k's node, and that its process has only the network capabilities.
func requireConfinedGateway(k *tester) {
	k.Helper()
	pods, err := k.client().CoreV1().Pods(k.namespace).List(k.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=tombolo-gateway"})
	must(k.T, err)
	if len(pods.Items) != 1 || pods.Items[0].Spec.NodeName != k.name || pods.Items[0].Status.Phase != v1.PodRunning {
		k.Fatalf("want one running gateway on %s, got %+v", k.name, pods.Items)
	}
	status, err := os.ReadFile(filepath.Join("/proc", containerPID(k, &pods.Items[0]), "status"))
	must(k.T, err)
	const kept = 1<<unix.CAP_NET_ADMIN | 1<<unix.CAP_NET_BIND_SERVICE
	for _, want := range []string{
		fmt.Sprintf("CapPrm:\t%016x\n", kept), fmt.Sprintf("CapBnd:\t%016x\n", kept|1<<unix.CAP_SYS_ADMIN), "NoNewPrivs:\t1\n", "Seccomp:\t2\n",
	} {
		if !strings.Contains(string(status), want) {
			k.Errorf("the status of the gateway's process lacks %q:\n%s", want, status)
		}
	}
}

// requireNetworkChecks runs tombolo check in the node pod on k's node. Only the findings that do not depend on the machine must be ok.
func requireNetworkChecks(k *tester, namespace string) {
	k.Helper()
	pods, err := k.client().CoreV1().Pods(namespace).List(k.Context(), metav1.ListOptions{LabelSelector: processes})
	must(k.T, err)
	if len(pods.Items) != 1 {
		k.Fatalf("the release has %d node pods", len(pods.Items))
	}
	response, err := k.runtime.ExecSync(k.Context(), &runtimeapi.ExecSyncRequest{
		ContainerId: k.running(k.T, pods.Items[0].UID)["node"],
		Cmd:         []string{"tombolo", "check", "-o", "json"},
	})
	must(k.T, err)
	var report struct{ Findings []diagnostics.Finding }
	if err := json.Unmarshal(response.GetStdout(), &report); err != nil {
		k.Fatalf("decoding the report: %v:\n%s%s", err, response.GetStdout(), response.GetStderr())
	}
	for _, want := range []string{"can create leases[^ ]* in kube-node-lease, list", "list nodes, watch nodes", "watch networkpolicies", "the host accepts inbound connections"} {
		if !slices.ContainsFunc(report.Findings, func(f diagnostics.Finding) bool {
			return f.Status == diagnostics.FindingOK && regexp.MustCompile(want).MatchString(f.Message)
		}) {
			k.Errorf("tombolo check has no ok finding with %q:\n%s%s", want, response.GetStdout(), response.GetStderr())
		}
	}
}

// gatewayObjects lists the interfaces, routes and nftables tables that a gateway has added to k's node.
func gatewayObjects(k *tester) string {
	k.Helper()
	return inNetwork(k, `all=$(ip -brief link; ip route show table all; nft list tables); echo "$all" | grep tombolo-gw || true`)
}
