// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// ReasonHostLinkDown is the reason of a pod's Ready condition while the cluster cannot reach the pod.
const ReasonHostLinkDown = "HostLinkDown"

// SetUnreachable makes every pod's Ready condition false in the API until SetReachable. The cached statuses, and all other fields,
// keep what was last observed. Of pods, those without a status get the one from the API, because a process that starts during an
// outage generates none. SetUnreachable is idempotent.
func (m *Manager) SetUnreachable(pods []*v1.Pod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, pod := range pods {
		if m.pods[pod.UID] == nil && dependsOnHost(&pod.Status) {
			e := m.addEntry(pod)
			e.status = *pod.Status.DeepCopy()
			e.version++
			m.enqueue(e)
		}
	}
	m.setUnreachable(true)
}

// SetReachable ends SetUnreachable.
func (m *Manager) SetReachable() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.setUnreachable(false)
}

func (m *Manager) setUnreachable(unreachable bool) {
	if m.unreachable == unreachable {
		return
	}
	m.unreachable = unreachable
	for _, e := range m.pods {
		if dependsOnHost(&e.status) {
			// Controllers count minReadySeconds from this time.
			e.status = *e.status.DeepCopy()
			condition(e.status.Conditions, v1.PodReady).LastTransitionTime = metav1.NewTime(m.opts.Clock.Now()).Rfc3339Copy()
			e.version++
			m.enqueue(e)
		}
	}
}

// dependsOnHost reports whether a pod is ready only while its host is reachable.
func dependsOnHost(status *v1.PodStatus) bool {
	ready := condition(status.Conditions, v1.PodReady)
	return ready != nil && ready.Status == v1.ConditionTrue && !podrules.Substituted(status)
}

// asUnreachable returns the status to write for a pod that the cluster cannot reach.
func asUnreachable(status v1.PodStatus) v1.PodStatus {
	if !dependsOnHost(&status) {
		return status
	}
	status = *status.DeepCopy()
	ready := condition(status.Conditions, v1.PodReady)
	ready.Status, ready.LastTransitionTime = v1.ConditionFalse, metav1.Time{}
	ready.Reason, ready.Message = ReasonHostLinkDown, "the link to the pod's host is down, so the cluster cannot reach the pod"
	return status
}
