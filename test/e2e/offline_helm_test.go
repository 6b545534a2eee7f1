// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

// TestOfflineAdmissionPolicy applies the chart's policy, and checks the tolerations that the API server gives new pods.
func TestOfflineAdmissionPolicy(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	k := on(t, require(t).calm)
	applyOfflinePolicy(k, "admitted-offline", "admitted-online")

	type labels = map[string]string
	limited := func(key string, seconds int64) v1.Toleration {
		return v1.Toleration{Key: key, Operator: v1.TolerationOpExists, Effect: v1.TaintEffectNoExecute, TolerationSeconds: ptr.To(seconds)}
	}
	const lifted, kept = "not-ready unreachable", "not-ready=300 unreachable=300"
	eventually(t, time.Minute, "an active policy", func() error { return checkAdmittedTolerations(k, v1.PodSpec{NodeName: "admitted-offline"}, "", lifted) })
	for _, tc := range []struct {
		name             string
		spec             v1.PodSpec
		annotation, want string
	}{
		{name: "node label", spec: v1.PodSpec{NodeSelector: labels{"tombolo.dev/offline-node": "true"}}, want: lifted},
		{name: "hostname", spec: v1.PodSpec{NodeSelector: labels{v1.LabelHostname: "admitted-offline"}}, want: lifted},
		{name: "any node", want: kept},
		{name: "only the annotation", annotation: "always", want: kept},
		{name: "other node", spec: v1.PodSpec{NodeName: "admitted-online"}, want: kept},
		{name: "other hostname", spec: v1.PodSpec{NodeSelector: labels{v1.LabelHostname: "admitted-online"}}, want: kept},
		{name: "opted out", spec: v1.PodSpec{NodeName: "admitted-offline"}, annotation: "never", want: kept},
		{name: "own limits", want: "other=10 unreachable not-ready", spec: v1.PodSpec{
			NodeName: "admitted-offline", Tolerations: []v1.Toleration{limited("other", 10), limited(v1.TaintNodeUnreachable, 20)},
		}},
		{name: "limit for all taints", want: "unreachable not-ready *=60", spec: v1.PodSpec{
			NodeName: "admitted-offline", Tolerations: []v1.Toleration{limited("", 60)},
		}},
		{name: "no limit for any taint", want: "*", spec: v1.PodSpec{
			NodeName: "admitted-offline", Tolerations: []v1.Toleration{{Operator: v1.TolerationOpExists}},
		}},
		{name: "toleration that does not match", want: "not-ready not-ready unreachable", spec: v1.PodSpec{
			NodeName: "admitted-offline", Tolerations: []v1.Toleration{{Key: v1.TaintNodeNotReady, Value: "other"}},
		}},
	} {
		if err := checkAdmittedTolerations(k, tc.spec, tc.annotation, tc.want); err != nil {
			t.Errorf("%s: %v", tc.name, err)
		}
	}
}

// applyOfflinePolicy creates the chart's policy for two nodes, of which the first has offline operation.
func applyOfflinePolicy(k *tester, offline, online string) {
	k.Helper()
	r := chart.Release{Chart: "../../charts/tombolo", Name: "shore", Namespace: k.namespace, Set: []string{"offline.admissionPolicy=true", "nodes[0].offline.enabled=true"}}
	for i, name := range []string{offline, online} {
		r.Set = append(r.Set, fmt.Sprintf("nodes[%[1]d].name=%[2]s,nodes[%[1]d].link=reverse://%[2]s,nodes[%[1]d].tls.existingSecret=link", i, name))
	}
	// With a server, helm reads the Kubernetes version as it does for an installation.
	manifests, err := chart.Helm(k.Context(), slices.Concat(
		[]string{"template", "--dry-run=server", "--kubeconfig", k.env.cluster.Kubeconfig(), "--show-only", "templates/offline.yaml"}, r.Args())...)
	must(k.T, err)
	k.Cleanup(func() {
		api, name := k.client().AdmissionregistrationV1(), "shore-tombolo-"+k.namespace+"-offline"
		must(k.T, api.MutatingAdmissionPolicyBindings().Delete(context.Background(), name, metav1.DeleteOptions{}))
		must(k.T, api.MutatingAdmissionPolicies().Delete(context.Background(), name, metav1.DeleteOptions{}))
	})
	_, err = k.tryKubectl(strings.NewReader(manifests), "create", "-f", "-")
	must(k.T, err)
}

// checkAdmittedTolerations creates a pod in a dry run, and compares its tolerations with want: their short keys, each with its limit if it has one.
func checkAdmittedTolerations(k *tester, spec v1.PodSpec, annotation, want string) error {
	pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "admitted"}, Spec: spec}
	pod.Spec.Containers = []v1.Container{{Name: "main", Image: "never-pulled"}}
	if annotation != "" {
		pod.Annotations = map[string]string{"tombolo.dev/offline": annotation}
	}
	pod, err := k.client().CoreV1().Pods(k.namespace).Create(k.Context(), pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		return err
	}
	var tolerations []string
	for _, toleration := range pod.Spec.Tolerations {
		text := strings.TrimPrefix(toleration.Key, "node.kubernetes.io/")
		if text == "" {
			text = "*"
		}
		if toleration.TolerationSeconds != nil {
			text += fmt.Sprint("=", *toleration.TolerationSeconds)
		}
		tolerations = append(tolerations, text)
	}
	if got := strings.Join(tolerations, " "); got != want {
		return fmt.Errorf("the pod tolerates %q, want %q", got, want)
	}
	return nil
}
