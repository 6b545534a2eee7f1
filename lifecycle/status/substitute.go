// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Substitute reports a pod that is not started as Running and Ready, also while the host is unreachable. The status has no IP, so the
// pod enters no EndpointSlice, and no start time, so a later process repeats its admission.
func (m *Manager) Substitute(pod *v1.Pod, reason, message string) {
	status := unstarted(pod)
	status.Phase = v1.PodRunning
	status.Reason = reason
	status.Message = message
	for _, kind := range []v1.PodConditionType{v1.PodReadyToStartContainers, v1.PodInitialized, v1.PodReady, v1.ContainersReady} {
		status.Conditions = append(status.Conditions, isTrue(kind))
	}
	for i := range pod.Spec.Containers {
		status.ContainerStatuses = append(status.ContainerStatuses, v1.ContainerStatus{
			Name:    pod.Spec.Containers[i].Name,
			Image:   pod.Spec.Containers[i].Image,
			Ready:   true,
			Started: new(true),
			State:   v1.ContainerState{Running: &v1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}},
		})
	}
	m.Set(pod, status)
}

// EndSubstitution returns the status of a substituted pod to that of a new one.
func (m *Manager) EndSubstitution(pod *v1.Pod) { m.Set(pod, unstarted(pod)) }

func unstarted(pod *v1.Pod) v1.PodStatus {
	return v1.PodStatus{Phase: v1.PodPending, QOSClass: podrules.QOSClass(pod), Conditions: []v1.PodCondition{isTrue(v1.PodScheduled)}}
}
