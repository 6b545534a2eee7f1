// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"context"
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
	"github.com/tombolo-dev/tombolo/test/testbed"
)

const (
	noHost  = `{key: tombolo.dev/virtual-node, operator: DoesNotExist}`
	hasRack = `{key: rack, operator: Exists}`
)

// startPolicyCluster starts a cluster with only the chart's mutating policies. In the shared cluster, other releases would mutate pods too.
func startPolicyCluster(t *testing.T, set ...string) *framework.Environment {
	t.Helper()
	env := framework.NewEnvironment(t, testbed.Options{
		FeatureGates:   []string{"MutatingAdmissionPolicy"},
		APIServerFlags: []string{"--runtime-config=admissionregistration.k8s.io/v1beta1=true"},
	})
	set = append(set, "pools[0].name=spill,pools[0].size=1")
	r := chart.Release{Chart: framework.ChartPath(), Name: "spill", Namespace: "spill", Set: set}
	manifests, err := chart.Helm(t.Context(), append([]string{
		"template", "--dry-run=server", "--kubeconfig", env.Cluster.Kubeconfig(),
		"--show-only", "templates/burst.yaml", "--show-only", "templates/system-pods.yaml",
	}, r.Args()...)...)
	framework.Must(t, err)
	file := filepath.Join(t.TempDir(), "policies.yaml")
	framework.Must(t, os.WriteFile(file, []byte(manifests), 0o600))
	_, err = env.Cluster.Kubectl(t.Context(), "apply", "-f", file)
	framework.Must(t, err)
	return env
}

func requiredTerms(terms string) string {
	return `requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` + terms + `]}`
}

// requiring returns a pod spec with only a required node affinity.
func requiring(terms string) string {
	return `{affinity: {nodeAffinity: {` + requiredTerms(terms) + `}}}`
}

// placementCase has a pod, and the tolerations and the affinity that it must have after admission, all in YAML.
type placementCase struct{ metadata, spec, want string }

func (c placementCase) pod(t *testing.T, namespace string) *v1.Pod {
	t.Helper()
	pod := &v1.Pod{Namespace: namespace}
	framework.Must(t, yaml.UnmarshalStrict([]byte(c.metadata), &pod.ObjectMeta))
	framework.Must(t, yaml.UnmarshalStrict([]byte(c.spec), &pod.Spec))
	return pod
}

func checkPlacements(t *testing.T, env *framework.Environment, namespace string, cases map[string]placementCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var want v1.PodSpec
			framework.Must(t, yaml.UnmarshalStrict([]byte(c.want), &want))
			got, err := admittedPlacement(t.Context(), env, c.pod(t, namespace))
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
