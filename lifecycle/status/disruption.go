// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

const messageStoppedByShutdown = "Pod was terminated because its host was shut down."

func disruptionTarget(pod *v1.Pod, message string) v1.PodCondition {
	return v1.PodCondition{
		Type:               v1.DisruptionTarget,
		Status:             v1.ConditionTrue,
		Reason:             v1.PodReasonTerminationByKubelet,
		Message:            message,
		ObservedGeneration: pod.Generation,
	}
}

// disruption returns the message of the DisruptionTarget condition if the pod fails through no fault of its own, and otherwise "".
func (g *generator) disruption(status *v1.PodStatus) string {
	if f := g.in.Failure; f != nil && status.Reason == f.Reason {
		return f.Disruption
	}
	// The final status fails a terminated pod that is still Pending.
	fails := status.Phase == v1.PodFailed || g.in.Terminal && status.Phase != v1.PodSucceeded
	if fails && status.Reason != ReasonDeadlineExceeded && g.stoppedByShutdown(status) {
		return messageStoppedByShutdown
	}
	return ""
}

// stoppedByShutdown reports whether the host's shutdown has interrupted the pod. Sidecars outlive the pod's result, so they count only
// if it has none.
func (g *generator) stoppedByShutdown(status *v1.PodStatus) bool {
	pod := g.in.Pod
	done := IsDone(pod, status)
	stopped := func(c v1.Container) bool {
		instance := g.in.Runtime.Newest(c.Name)
		return instance != nil && instance.StoppedByShutdown()
	}
	initStopped := func(c v1.Container) bool { return stopped(c) && (!podrules.IsSidecar(&c) || !done) }
	return slices.ContainsFunc(pod.Spec.Containers, stopped) || slices.ContainsFunc(pod.Spec.InitContainers, initStopped)
}
