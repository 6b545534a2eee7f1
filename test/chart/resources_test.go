// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package chart

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
)

// everyPod renders each kind of pod that the chart has, and returns their specs by the kind and name of their objects.
func everyPod(t *testing.T, set ...string) map[string]v1.PodSpec {
	t.Helper()
	set = append(set, "nodes[0].name=edge-1", "nodes[0].link=tls://a:1", "nodes[0].tls.existingSecret=s")
	specs := map[string]v1.PodSpec{}
	for name, object := range decodeStrictly(t, release("autoscale", set...)) {
		switch o := object.(type) {
		case *appsv1.Deployment:
			specs[name] = o.Spec.Template.Spec
		case *appsv1.StatefulSet:
			specs[name] = o.Spec.Template.Spec
		case *appsv1.DaemonSet:
			specs[name] = o.Spec.Template.Spec
		case *batchv1.Job:
			specs[name] = o.Spec.Template.Spec
		case *v1.Pod:
			specs[name] = o.Spec
		}
	}
	// A slot, a node, their tests, the gateway, the failover controller, the approver, the autoscaler and the hook.
	if len(specs) != 9 {
		t.Fatalf("the chart has %d kinds of pods, want 9", len(specs))
	}
	return specs
}

func TestValuesSetTheResourcesOfEveryContainer(t *testing.T) {
	var set []string
	for _, key := range []string{
		"poolDefaults", "nodeDefaults", "gateway", "failover", "identity.approver", "uninstall", "test", "pools[0].autoscale.driver",
	} {
		set = append(set, key+".resources.requests.cpu=2", key+".resources.limits.cpu=3")
	}
	for name, spec := range everyPod(t, set...) {
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			if c.Resources.Requests.Cpu().Value() != 2 || c.Resources.Limits.Cpu().Value() != 3 {
				t.Errorf("container %s of %s has the resources %v", c.Name, name, c.Resources)
			}
		}
	}
}

func TestEveryPodThatAHostNeedsHasAPriority(t *testing.T) {
	const own = "shore-tombolo-tombolo-critical"
	class := lookUp[*schedulingv1.PriorityClass](t, decodeStrictly(t, release("autoscale")), "PriorityClass "+own)
	if class.GlobalDefault || class.PreemptionPolicy != nil {
		t.Errorf("the class is the cluster's default, or does not preempt: %v", class)
	}
	for name, spec := range everyPod(t) {
		want := own
		switch {
		case strings.HasPrefix(name, "DaemonSet "):
			want = "system-node-critical"
		case strings.HasSuffix(name, "-test"): // a test must not preempt the workloads of a host
			want = ""
		}
		if spec.PriorityClassName != want {
			t.Errorf("%s has the PriorityClass %q, want %q", name, spec.PriorityClassName, want)
		}
	}
}
