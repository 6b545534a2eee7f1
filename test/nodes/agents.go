// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/test/images"
)

// AgentLabel is the label whose value names the agent of a pod.
const AgentLabel = "k8s-app"

// AgentStandIn returns a DaemonSet that Tombolo takes for a networking agent such as kube-proxy, and whose container does nothing. As
// with kubeadm's kube-proxy, its pods are critical and tolerate all taints, and one unavailable pod stops a rollout.
func AgentStandIn(namespace, name string, edits ...func(*v1.PodTemplateSpec)) *appsv1.DaemonSet {
	labels := map[string]string{AgentLabel: name}
	template := v1.PodTemplateSpec{
		Labels: labels,
		Spec: v1.PodSpec{
			HostNetwork:                   true,
			PriorityClassName:             "system-node-critical",
			Tolerations:                   []v1.Toleration{{Operator: v1.TolerationOpExists}},
			TerminationGracePeriodSeconds: new(int64(1)),
			Containers: []v1.Container{{
				Name:    "main",
				Image:   images.Busybox,
				Command: []string{"sh", "-c", "trap exit TERM; sleep 1d & wait"},
			}},
		},
	}
	for _, edit := range edits {
		edit(&template)
	}
	return &appsv1.DaemonSet{
		Namespace: namespace, Name: name,
		Spec: appsv1.DaemonSetSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: template},
	}
}

// RunOnHosts makes Tombolo start an agent's pods, which it otherwise only reports as available.
func RunOnHosts(template *v1.PodTemplateSpec) {
	metav1.SetMetaDataAnnotation(&template.ObjectMeta, "tombolo.dev/run-network-agent", "true")
}

// CheckRolledOut returns nil if a DaemonSet has an available pod of its current template on each of nodeCount Nodes.
func CheckRolledOut(set *appsv1.DaemonSet, nodeCount int) error {
	s := set.Status
	if s.ObservedGeneration != set.Generation {
		return fmt.Errorf("the status of DaemonSet %s is for generation %d of %d", set.Name, s.ObservedGeneration, set.Generation)
	}
	for _, count := range []int32{s.DesiredNumberScheduled, s.UpdatedNumberScheduled, s.NumberAvailable} {
		if int(count) != nodeCount {
			return fmt.Errorf("DaemonSet %s has %d desired, %d updated and %d available pods for %d Nodes",
				set.Name, s.DesiredNumberScheduled, s.UpdatedNumberScheduled, s.NumberAvailable, nodeCount)
		}
	}
	return nil
}
