// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testnet

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/poll"
)

// RollingDeployment has one replica per node. As on any cluster, a terminating pod serves until the proxies have removed it.
func (m *Mesh) RollingDeployment(name string) *appsv1.Deployment {
	pod := BackendPod(m.Fixture, "", InGroups(name), framework.WithGracePeriod(30), framework.WithPreStop("sleep 5"))
	pod.Spec.NodeSelector, pod.Spec.Tolerations = nil, nil
	pod.Spec.Containers[0].ReadinessProbe = &v1.Probe{
		PeriodSeconds: 1, TCPSocket: &v1.TCPSocketAction{Port: intstr.FromInt32(BackendPort)},
	}
	pod.Spec.TopologySpreadConstraints = []v1.TopologySpreadConstraint{{
		MaxSkew: 1, TopologyKey: v1.LabelHostname, WhenUnsatisfiable: v1.DoNotSchedule,
		LabelSelector: GroupSelector(name), MatchLabelKeys: []string{appsv1.DefaultDeploymentUniqueLabelKey},
	}}
	return &appsv1.Deployment{Name: name, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: GroupSelector(name),
		Template: v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels}, Spec: pod.Spec},
	}}
}

// AwaitReplicas waits until a Deployment has only its three current pods, on three nodes, and returns their sorted names.
func (m *Mesh) AwaitReplicas(name string) (pods []string) {
	m.Helper()
	m.Kubectl("rollout", "status", "deployment", name)
	poll.Eventually(m.T, framework.Timeout, "one pod of "+name+" per node", func() error {
		list, err := m.Client().CoreV1().Pods(m.Namespace).List(m.Context(), metav1.ListOptions{LabelSelector: name})
		if err != nil {
			return err
		}
		used := map[string]bool{}
		pods = nil
		for _, pod := range list.Items {
			pods, used[pod.Spec.NodeName] = append(pods, pod.Name), true
		}
		if len(pods) != 3 || len(used) != 3 {
			return fmt.Errorf("the pods %v are on the nodes %v", pods, used)
		}
		return nil
	})
	return pods
}
