// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	calicoKind = `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
		"metadata": {"name": "globalnetworkpolicies.crd.projectcalico.org"},
		"spec": {"group": "crd.projectcalico.org", "scope": "Cluster", "names": {"kind": "GlobalNetworkPolicy", "plural": "globalnetworkpolicies"},
			"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}`
	calicoPolicy = `{"apiVersion": "crd.projectcalico.org/v1", "kind": "GlobalNetworkPolicy", "metadata": {"name": "deny"}}`
)

// TestInstallationNamesConflicts needs only a control plane, because no pod of the releases has to run. The steps build on each other.
func TestInstallationNamesConflicts(t *testing.T) {
	t.Parallel()
	env := framework.NewEnvironment(t, testbed.Options{})
	kubectl := func(input string, args ...string) string {
		t.Helper()
		cmd := env.Cluster.KubectlCommand(t.Context(), args...)
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("kubectl %q: %v: %s", args, err, out)
		}
		return string(out)
	}
	r := &framework.HelmRelease{T: t, Env: env}
	release := func(name string, set ...string) []string {
		set = append(set, fmt.Sprintf("pools[0].name=%s,pools[0].size=1", name))
		return chart.Release{Chart: framework.ChartPath(), Name: name, Namespace: name, Set: set}.Args()
	}

	t.Log("A namespace rejects the gateway.")
	kubectl("", "create", "namespace", "first")
	kubectl("", "label", "namespace", "first", "pod-security.kubernetes.io/enforce=baseline")
	r.RequireFailure("install", release("first"), "pod-security.kubernetes.io/enforce=privileged")
	kubectl("", "label", "namespace", "first", "pod-security.kubernetes.io/enforce=privileged", "--overwrite")

	t.Log("A kind of policies alone is no conflict.")
	kubectl(calicoKind, "create", "-f", "-")
	kubectl(calicoKind, "wait", "--for=condition=Established", "-f", "-")
	r.Helm("install", release("first")...)

	t.Log("The cluster has a gateway, and on k3s a Service with the port.")
	const external = "gateway.external=first/first-tombolo--gateway"
	kubectl("", "create", "namespace", "second")
	r.RequireFailure("install", release("second"), external)
	r.RequireFailure("install", release("second", external, "platform=k3s"), "first/first-tombolo-first-link has 8470", "service.port")

	t.Log("A policy of another kind stops an installation, but no upgrade.")
	kubectl(calicoPolicy, "create", "-f", "-")
	r.RequireFailure("install", release("second", external), "cluster.ignoreOtherNetworkPolicies", "GlobalNetworkPolicy.crd.projectcalico.org")
	r.Helm("upgrade", release("first")...)

	t.Log("A new internal load balancer gets both of AWS's annotations, and one that exists does not change.")
	const internal = `platform=eks,pools[0].service.annotations.service\.beta\.kubernetes\.io/aws-load-balancer-scheme=internal`
	for name, args := range map[string][]string{
		"first":  release("first", internal),
		"second": release("second", internal, external, "cluster.ignoreOtherNetworkPolicies=true"),
	} {
		r.Helm("upgrade", append(args, "--install")...)
		both := strings.Contains(kubectl("", "get", "services", "-n", name, "-o", "yaml"), "aws-load-balancer-internal")
		if isNew := name == "second"; both != isNew {
			t.Errorf("release %s: the Service has both annotations: %t", name, both)
		}
	}

	t.Log("helm uninstall leaves no load balancer of a pool with default values.")
	r.Helm("uninstall", "second", "--namespace", "second")
	if left := kubectl("", "get", "services,secrets", "-n", "second", "-o", "name"); left != "secret/second-tombolo-second\n" {
		t.Errorf("the release has left %q, want only the pool's Secret", left)
	}
}
