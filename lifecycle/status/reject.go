// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Reject sets the status of a pod that failed admission to Failed, with the kubelet's prefix on the message. It keeps existing
// container statuses, because nothing ran on this node. When the pod is deleted, call Finish to allow removal of the Pod object.
func (m *Manager) Reject(pod *v1.Pod, why Failure) {
	status := rejected(pod, why.Reason, why.Message, m.opts.Clock.Now())
	if why.Disruption != "" {
		status.Conditions = replaceCondition(status.Conditions, disruptionTarget(pod, why.Disruption))
	}
	m.Set(pod, status)
}

// Hold is like Reject, but leaves the pod Pending and without a start time, so that it can be admitted later.
func (m *Manager) Hold(pod *v1.Pod, reason, message string) {
	m.update(pod, false, func(*v1.PodStatus) v1.PodStatus {
		status := rejected(pod, reason, message, m.opts.Clock.Now())
		status.Phase, status.StartTime = v1.PodPending, nil
		return status
	}, m.enqueue)
}

// EndHold removes the reason and the message that Hold has set.
func (m *Manager) EndHold(pod *v1.Pod) {
	m.update(pod, false, func(last *v1.PodStatus) v1.PodStatus {
		status := *last.DeepCopy()
		status.Reason, status.Message = "", ""
		return status
	}, m.enqueue)
}

func rejected(pod *v1.Pod, reason, message string, now time.Time) v1.PodStatus {
	status := owned(pod.Status.DeepCopy())
	status.ObservedGeneration = max(pod.Generation, status.ObservedGeneration)
	status.QOSClass = podrules.QOSClass(pod)
	status.Phase = v1.PodFailed
	status.Reason = reason
	status.Message = messageRejectedPrefix + message
	if status.StartTime == nil {
		status.StartTime = &metav1.Time{Time: now}
	}
	status.Conditions = append(status.Conditions, pod.Status.Conditions...)
	normalize(pod, &status)
	return status
}
