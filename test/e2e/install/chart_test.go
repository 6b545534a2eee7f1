// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/tombolo-dev/tombolo/test/chart"
	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/repo"
)

// TestAPIServerAcceptsChartManifests uses strict validation, so that an unknown or misplaced field is an error, and a namespace that
// enforces the restricted Pod Security Standard.
func TestAPIServerAcceptsChartManifests(t *testing.T) {
	t.Parallel()
	env := framework.SharedEnvironment(t)
	for _, values := range []string{"one", "full", "pool"} {
		namespace := framework.UniqueName(t)
		_, err := env.Cluster.Client().CoreV1().Namespaces().Create(t.Context(), &v1.Namespace{
			Name: namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}}, metav1.CreateOptions{})
		framework.Must(t, err)
		t.Cleanup(func() {
			_ = env.Cluster.Client().CoreV1().Namespaces().Delete(context.WithoutCancel(t.Context()), namespace, metav1.DeleteOptions{})
		})
		objects, err := env.Render(t.Context(), chart.Release{
			Name: "release", Namespace: namespace, Values: []string{repo.Path("test/chart/testdata", values+".yaml")}, Set: []string{"metrics.serviceMonitor.enabled=false"},
		})
		framework.Must(t, err)
		env.AwaitAccount(t, namespace)
		referenced := slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool {
			return o.GetKind() != "ServiceAccount" && o.GetKind() != "PriorityClass"
		})
		framework.Must(t, env.Apply(t.Context(), referenced)) // pod admission needs them
		if err := env.Apply(t.Context(), objects, "--dry-run=server", "--validate=strict", "--server-side"); err != nil {
			t.Errorf("%s: %v", values, err)
		}
		for _, o := range objects {
			if o.GetKind() == "Deployment" {
				tryPod(t, env, namespace, o)
			}
		}
	}
}

// tryPod checks that the API server would admit the pods of a Deployment.
func tryPod(t *testing.T, env *framework.Environment, namespace string, o *unstructured.Unstructured) {
	t.Helper()
	var d appsv1.Deployment
	framework.Must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &d))
	pod := &v1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.Name, pod.Namespace = d.Name, namespace
	_, err := env.Cluster.Client().CoreV1().Pods(namespace).Create(t.Context(), pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err != nil {
		t.Errorf("the pod of %s: %v", d.Name, err)
	}
	pod.Spec.Containers[0].SecurityContext = nil
	_, err = env.Cluster.Client().CoreV1().Pods(namespace).Create(t.Context(), pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if err == nil || !strings.Contains(err.Error(), "restricted") {
		t.Errorf("a pod that is not restricted was taken, so the test shows nothing: %v", err)
	}
}
