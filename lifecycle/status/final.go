// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// final derives a pod's final status from its last one: the phase is terminal, and every container that may have run is
// terminated, with ContainerStatusUnknown if its exit was not observed.
func final(pod *v1.Pod, last *v1.PodStatus, now time.Time) v1.PodStatus {
	status := *last.DeepCopy()
	if podrules.Substituted(last) { // no container has run
		status.Phase = v1.PodSucceeded
		status.ContainerStatuses = nil
	}
	if wasInitialized(pod, &status) {
		terminateAll(status.ContainerStatuses)
	}
	terminateAll(status.InitContainerStatuses[:startedInit(status.InitContainerStatuses)])
	if !podrules.Terminal(status.Phase) {
		status.Phase = v1.PodFailed
	}
	notReady(status.Conditions, status.Phase)
	keepTransitionTimes(status.Conditions, last.Conditions, now)
	return status
}

// CompletionReported reports whether the API status shows that the pod has succeeded or failed. While the terminal phase is
// withheld, the reason of the ContainersReady condition shows it.
func CompletionReported(pod *v1.Pod) bool {
	if podrules.Terminal(pod.Status.Phase) {
		return true
	}
	c := condition(pod.Status.Conditions, v1.ContainersReady)
	return c != nil && (c.Reason == reasonPodFailed || c.Reason == reasonPodCompleted)
}

// successReported reports whether the API status shows that the pod succeeded, which activeDeadlineSeconds never causes.
func successReported(pod *v1.Pod) bool {
	c := condition(pod.Status.Conditions, v1.ContainersReady)
	return pod.Status.Phase == v1.PodSucceeded || c != nil && c.Reason == reasonPodCompleted
}

// terminateAll marks every container as terminated, with its newest instance's known exit or else a synthetic one.
func terminateAll(statuses []v1.ContainerStatus) {
	for i := range statuses {
		st := &statuses[i]
		cancelRestart(st)
		if st.State.Terminated != nil {
			continue
		}
		st.State = v1.ContainerState{Terminated: syntheticExit(messageNotFoundTerminated, st.ContainerID)}
		stopped := false
		st.Ready = false
		if st.Started != nil {
			st.Started = &stopped
		}
	}
}

// wasInitialized reports whether the status has any evidence that the pod got past its init containers.
func wasInitialized(pod *v1.Pod, status *v1.PodStatus) bool {
	if len(pod.Spec.InitContainers) == 0 {
		return true
	}
	for i := range status.ContainerStatuses {
		if st := &status.ContainerStatuses[i]; st.State.Waiting == nil || st.LastTerminationState.Terminated != nil {
			return true
		}
	}
	c := &pod.Spec.InitContainers[len(pod.Spec.InitContainers)-1]
	st := podrules.FindStatus(status.InitContainerStatuses, c.Name)
	if st == nil {
		return false
	}
	if podrules.IsSidecar(c) {
		return st.State.Running != nil && st.Started != nil && *st.Started
	}
	return succeeded(st.State.Terminated) || succeeded(st.LastTerminationState.Terminated)
}

func succeeded(t *v1.ContainerStateTerminated) bool {
	return t != nil && t.ExitCode == 0
}

// startedInit returns how many init containers were ever started. The first one always counts.
func startedInit(statuses []v1.ContainerStatus) int {
	for i := len(statuses) - 1; i > 0; i-- {
		if statuses[i].State.Waiting == nil || statuses[i].LastTerminationState.Terminated != nil {
			return i + 1
		}
	}
	return min(1, len(statuses))
}

// FinalWritten reports whether Finish was called for the pod and the API server has accepted the result. It is also true if there
// is nothing to write, because the Pod object is gone or the pod has no status.
func (m *Manager) FinalWritten(uid types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.pods[uid]
	return e == nil || e.finished && (e.gone || e.sent == e.version && !e.withheld)
}
