// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

func TestResizingAPoolRestartsNoPod(t *testing.T) {
	templates := func(size string) map[string]v1.PodTemplateSpec {
		decoded := decodeStrictly(t, release("pool", "pools[0].size="+size, "nodes[0].name=edge-1", "nodes[0].link=tls://a:1", "nodes[0].tls.existingSecret=s"))
		return map[string]v1.PodTemplateSpec{
			"pool":     lookUp[*appsv1.StatefulSet](t, decoded, "StatefulSet shore-tombolo-burst").Spec.Template,
			"node":     lookUp[*appsv1.Deployment](t, decoded, "Deployment shore-tombolo-edge-1").Spec.Template,
			"approver": lookUp[*appsv1.Deployment](t, decoded, "Deployment shore-tombolo--approver").Spec.Template,
			"failover": lookUp[*appsv1.Deployment](t, decoded, "Deployment shore-tombolo--failover").Spec.Template,
			"gateway":  lookUp[*appsv1.DaemonSet](t, decoded, "DaemonSet shore-tombolo--gateway").Spec.Template,
		}
	}
	if d := cmp.Diff(templates("1"), templates("101")); d != "" {
		t.Errorf("the pod templates depend on the size (-small +large):\n%s", d)
	}
}

func TestPoolMayActOnlyOnItsOwnObjects(t *testing.T) {
	var lines []string
	// A pool impersonates regardless of identity.impersonate, and must not get the permission to request client certificates.
	for _, o := range objects(t, release("pool", "gateway.enabled=false", "identity.approver.enabled=false", "identity.impersonate=false")) {
		if !strings.HasSuffix(o.GetName(), ":failover") { // that role belongs to the controller's account
			lines = append(lines, permissions(t, o)...)
		}
	}
	slices.Sort(lines)
	golden(t, filepath.Join("testdata", "rights-pool.golden"), strings.Join(lines, "\n")+"\n")
	for _, line := range lines {
		has := func(word string) bool { return strings.Contains(line, word) }
		if slices.ContainsFunc([]string{"*", "escalate", "bind ", "certificatesigningrequests"}, has) {
			t.Errorf("forbidden: %s", line)
		}
		if slices.ContainsFunc([]string{"secrets", "impersonate", "delete", "update"}, has) && strings.HasSuffix(line, " []") {
			t.Errorf("not limited to names: %s", line)
		}
	}
}

func TestPodsOfAPoolAreRestricted(t *testing.T) {
	found := 0
	for _, o := range objects(t, release("pool")) {
		if path := map[string][]string{"StatefulSet": {"spec", "template", "spec"}, "Pod": {"spec"}}[o.GetKind()]; path != nil {
			spec, _, _ := unstructured.NestedMap(o.Object, path...)
			requireRestricted(t, o.GetKind()+" "+o.GetName(), spec)
			found++
		}
	}
	if found != 2 {
		t.Errorf("found %d pod specs, want the StatefulSet's and the test's", found)
	}
}

// The values are text that YAML would read as numbers or booleans, and a common label with the key of the pool's selector.
func TestSelectorsDistinguishPools(t *testing.T) {
	r := release("text", "pools[0].name=no", "pools[0].size=1", "pools[1].name=1e3", "pools[1].size=1",
		`commonLabels.tombolo\.dev/pool=common`, "podDisruptionBudget.enabled=true")
	decoded := decodeStrictly(t, r)
	pods := map[string]labels.Set{"node": lookUp[*appsv1.Deployment](t, decoded, "Deployment 1e3-123").Spec.Template.Labels}
	for _, pool := range []string{"no", "1e3"} {
		pods[pool] = lookUp[*appsv1.StatefulSet](t, decoded, "StatefulSet 1e3-"+pool).Spec.Template.Labels
	}
	for _, tc := range []struct {
		what     string
		selector labels.Set
		want     []string
	}{
		{"StatefulSet", lookUp[*appsv1.StatefulSet](t, decoded, "StatefulSet 1e3-no").Spec.Selector.MatchLabels, []string{"no"}},
		{"Service", lookUp[*v1.Service](t, decoded, "Service 1e3-1e3-link").Spec.Selector, []string{"1e3"}},
		{"pool port", lookUp[*networkingv1.NetworkPolicy](t, decoded, "NetworkPolicy 1e3-no-link").Spec.Ingress[1].From[0].PodSelector.MatchLabels, []string{"no"}},
		{"Deployment", lookUp[*appsv1.Deployment](t, decoded, "Deployment 1e3-123").Spec.Selector.MatchLabels, []string{"node"}},
		{"metrics", lookUp[*v1.Service](t, decoded, "Service 1e3-metrics").Spec.Selector, []string{"no", "1e3", "node"}},
		{"NetworkPolicy", lookUp[*networkingv1.NetworkPolicy](t, decoded, "NetworkPolicy 1e3").Spec.PodSelector.MatchLabels, []string{"no", "1e3", "node"}},
		{"pool's budget", lookUp[*policyv1.PodDisruptionBudget](t, decoded, "PodDisruptionBudget 1e3-no").Spec.Selector.MatchLabels, []string{"no"}},
		{"node's budget", lookUp[*policyv1.PodDisruptionBudget](t, decoded, "PodDisruptionBudget 1e3-123").Spec.Selector.MatchLabels, []string{"node"}},
		{"spread constraint", lookUp[*appsv1.StatefulSet](t, decoded, "StatefulSet 1e3-no").Spec.Template.Spec.TopologySpreadConstraints[0].LabelSelector.MatchLabels, []string{"no"}},
	} {
		for name, pod := range pods {
			if matches := labels.SelectorFromSet(tc.selector).Matches(pod); matches != slices.Contains(tc.want, name) {
				t.Errorf("the selector of the %s matches the pods of %s: %v", tc.what, name, matches)
			}
		}
	}
}

// helm-unittest covers the errors of the templates. These come from the schema.
func TestSchemaRejectsMalformedPools(t *testing.T) {
	needHelm(t)
	for set, want := range map[string]string{
		"pools[0].size=0":                                     "/pools/0/size", // an empty list of resourceNames would match every node
		"pools[0].size=1001":                                  "/pools/0/size",
		"pools[1].name=more":                                  "size",
		"pools[0].name=a.b":                                   "/pools/0/name",
		"pools[0].releaseAfter=1d":                            "/pools/0/releaseAfter",
		"pools[0].link=reverse://far":                         "link",
		"pools[0].endpoint=example.com":                       "/pools/0/endpoint",
		"pools[0].endpoint=https://example.com":               "/pools/0/endpoint",
		"pools[0].ingress.className=nginx":                    "host",
		"pools[0].ingress.host=*.example.com":                 "/pools/0/ingress",
		"pools[0].ingress.host=a,pools[0].ingress.path=burst": "/pools/0/ingress",
		"pools[0].httpRoute.host=a":                           "parentRefs",
	} {
		if _, err := Template(t.Context(), release("pool", set)); err == nil || !strings.Contains(strings.ReplaceAll(err.Error(), "pools.0.", "/pools/0/"), want) {
			t.Errorf("%s: got %v, want an error with %q", set, err, want)
		}
	}
}
