// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const burstLabel = "tombolo.dev/burst=true"

// TestBurstPolicyMutatesOnlyPodsThatMayBurst submits pods to the API server as dry runs. It has its own cluster, because the policies
// of other tests' releases would mutate the pods too.
func TestBurstPolicyMutatesOnlyPodsThatMayBurst(t *testing.T) {
	testbed.Long(t)
	t.Parallel()
	env := framework.NewEnvironment(t, testbed.Options{})
	kubectl := func(args ...string) {
		t.Helper()
		_, err := env.Cluster.Kubectl(t.Context(), args...)
		framework.Must(t, err)
	}
	r := chart.Release{Chart: framework.ChartPath(), Name: "spill", Namespace: "spill", Set: []string{
		"pools[0].name=spill,pools[0].size=1", "nodeDefaults.taints={a=b:NoSchedule,c:NoExecute,d=e:PreferNoSchedule}",
	}}
	manifests, err := chart.Helm(t.Context(), append([]string{
		"template", "--dry-run=server", "--kubeconfig", env.Cluster.Kubeconfig(), "--show-only", "templates/burst.yaml",
	}, r.Args()...)...)
	framework.Must(t, err)
	file := filepath.Join(t.TempDir(), "burst.yaml")
	framework.Must(t, os.WriteFile(file, []byte(manifests), 0o600))
	kubectl("apply", "-f", file)
	kubectl("create", "namespace", "labeled")
	kubectl("label", "namespace", "labeled", burstLabel)
	env.AwaitAccount(t, "labeled")
	env.AwaitAccount(t, "default")
	awaitBurstPolicy(t, env, "labeled")

	const (
		ab        = `{key: a, operator: Equal, value: b, effect: NoSchedule}`
		c         = `{key: c, operator: Equal, effect: NoExecute}`
		preferred = `preferredDuringSchedulingIgnoredDuringExecution`
		ordinary  = `{weight: 100, preference: {matchExpressions: [{key: tombolo.dev/virtual-node, operator: DoesNotExist}]}}`
		affinity  = `affinity: {nodeAffinity: {` + preferred + `: [` + ordinary + `]}}`
		mutated   = `{tolerations: [` + ab + `,` + c + `], ` + affinity + `}`
		zone      = `{weight: 1, preference: {matchExpressions: [{key: zone, operator: Exists}]}}`
		required  = `requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: Exists}]}]}`
		apart     = `podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}`
	)
	for name, tc := range map[string]struct{ metadata, spec, want string }{
		"plain pod":      {want: mutated},
		"mutated before": {spec: mutated, want: mutated},
		"own settings": {
			spec: `{tolerations: [{key: a, value: other}], affinity: {nodeAffinity: {` + required + `, ` + preferred + `: [` + zone + `]}}}`,
			want: `{tolerations: [{key: a, value: other}, ` + ab + `,` + c + `], affinity: {nodeAffinity: {` + required + `, ` + preferred + `: [` + zone + `,` + ordinary + `]}}}`,
		},
		"only pod anti-affinity": {
			spec: `{affinity: {` + apart + `}}`,
			want: `{tolerations: [` + ab + `,` + c + `], affinity: {` + apart + `, nodeAffinity: {` + preferred + `: [` + ordinary + `]}}}`,
		},
		"tolerates everything": {spec: `{tolerations: [{operator: Exists}]}`, want: `{tolerations: [{operator: Exists}], ` + affinity + `}`},
		"other namespace":      {metadata: `{namespace: default}`},
		"DaemonSet pod":        {metadata: `{ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u}]}`},
		"mirror pod":           {metadata: `{annotations: {kubernetes.io/config.mirror: x}}`, spec: `{nodeName: some}`},
		"node pod":             {metadata: `{labels: {app.kubernetes.io/name: tombolo}}`},
		"autoscaler pod":       {metadata: `{labels: {app.kubernetes.io/name: tombolo-autoscaler}}`},
	} {
		t.Run(name, func(t *testing.T) {
			pod, want := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "labeled"}}, v1.PodSpec{}
			framework.Must(t, errors.Join(yaml.Unmarshal([]byte(tc.metadata), &pod.ObjectMeta), yaml.Unmarshal([]byte(tc.spec), &pod.Spec), yaml.Unmarshal([]byte(tc.want), &want)))
			got, err := admittedPlacement(t.Context(), env, pod)
			framework.Must(t, err)
			if d := cmp.Diff(want, got, cmpopts.EquateEmpty()); d != "" {
				t.Errorf("tolerations and affinity (-want +got):\n%s", d)
			}
		})
	}
}

// admittedPlacement returns the affinity and the tolerations that admission gives a pod, without Kubernetes' default tolerations.
func admittedPlacement(ctx context.Context, env *framework.Environment, pod *v1.Pod) (v1.PodSpec, error) {
	pod.Name, pod.Spec.Containers = "probe", []v1.Container{{Name: "main", Image: "none"}}
	got, err := env.Cluster.Client().CoreV1().Pods(pod.Namespace).Create(ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		return v1.PodSpec{}, err
	}
	own := slices.DeleteFunc(got.Spec.Tolerations, func(t v1.Toleration) bool { return strings.HasPrefix(t.Key, "node.kubernetes.io/") })
	return v1.PodSpec{Tolerations: own, Affinity: got.Spec.Affinity}, nil
}

// awaitBurstPolicy waits until the API server applies the policy in a namespace.
func awaitBurstPolicy(t *testing.T, env *framework.Environment, namespace string) {
	t.Helper()
	poll.Eventually(t, framework.Timeout, "the burst policy is in effect", func() error {
		got, err := admittedPlacement(t.Context(), env, &v1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}})
		if err == nil && got.Affinity == nil {
			return poll.ErrNotYet
		}
		return err
	})
}
