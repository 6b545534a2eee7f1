// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// The kubelet's reason and message for a container removed by a RestartAllContainers rule. Package podsync sets them as the
// waiting reason, by which package status recognizes the removal.
const (
	ReasonRestartingAll  = "RestartingAllContainers"
	MessageRestartingAll = "The container is removed because RestartAllContainers in place"
)

// HasRestartAllRule reports whether any container of the pod has a RestartAllContainers rule.
func HasRestartAllRule(pod *v1.Pod) bool {
	for _, c := range Containers(pod) {
		for i := range c.RestartPolicyRules {
			if c.RestartPolicyRules[i].Action == v1.ContainerRestartRuleActionRestartAllContainers {
				return true
			}
		}
	}
	return false
}

// RestartAllTriggered reports whether a container's exit matched a RestartAllContainers rule, regardless of the sandbox's state.
// It stays true until the last such container is removed. It is false for a pod that is being deleted, and ignores sidecars of a
// pod whose regular containers have finished, because those sidecars are being stopped and may exit with any code.
func RestartAllTriggered(pod *v1.Pod, status *cri.PodStatus) bool {
	if pod.DeletionTimestamp != nil || !HasRestartAllRule(pod) {
		return false
	}
	for kind, c := range Containers(pod) {
		if IsRestartAllSource(status, c) && (kind != Sidecar || !finishedBy(pod, status, status.Newest(c.Name).FinishedAt)) {
			return true
		}
	}
	return false
}

// finishedBy reports whether every regular container finished by the given time or succeeded later. Completed work is never rerun.
func finishedBy(pod *v1.Pod, status *cri.PodStatus, then time.Time) bool {
	return RegularFinished(pod, status) && !slices.ContainsFunc(pod.Spec.Containers, func(c v1.Container) bool {
		newest := status.Newest(c.Name)
		return newest.FinishedAt.After(then) && newest.ExitCode != 0
	})
}

// IsRestartAllSource reports whether the exit of the container's newest instance matches a RestartAllContainers rule.
func IsRestartAllSource(status *cri.PodStatus, c *v1.Container) bool {
	newest := status.Newest(c.Name)
	if newest == nil || newest.State != cri.ContainerExited || newest.Interrupted {
		return false
	}
	rule := matchedRule(c, newest.ExitCode)
	return rule != nil && rule.Action == v1.ContainerRestartRuleActionRestartAllContainers
}
