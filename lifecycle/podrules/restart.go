// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// IsSidecar reports whether an init container is a sidecar (restartPolicy: Always).
func IsSidecar(initContainer *v1.Container) bool {
	return initContainer.RestartPolicy != nil && *initContainer.RestartPolicy == v1.ContainerRestartPolicyAlways
}

// Restartable reports whether the container restarts after exiting with exitCode. Its restartPolicyRules take precedence over
// its restartPolicy, which takes precedence over the pod's.
func Restartable(pod *v1.Pod, container *v1.Container, exitCode int32) bool {
	if requestsRestart(matchedRule(container, exitCode)) {
		return true
	}
	if container.RestartPolicy != nil {
		switch *container.RestartPolicy {
		case v1.ContainerRestartPolicyAlways:
			return true
		case v1.ContainerRestartPolicyOnFailure:
			return exitCode != 0
		case v1.ContainerRestartPolicyNever:
			return false
		}
	}
	switch pod.Spec.RestartPolicy {
	case v1.RestartPolicyNever:
		return false
	case v1.RestartPolicyOnFailure:
		return exitCode != 0
	default:
		return true
	}
}

// RegularFinished reports whether every regular container has exited and will not restart.
func RegularFinished(pod *v1.Pod, status *cri.PodStatus) bool {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		newest := status.Newest(c.Name)
		if newest == nil || newest.State != cri.ContainerExited || Restartable(pod, c, newest.ExitCode) {
			return false
		}
	}
	return true
}

// MayRetry reports whether a container without a meaningful exit code (killed, or in the unknown state) may restart: its
// restartPolicy, or the pod's if it has none, is not Never.
func MayRetry(pod *v1.Pod, container *v1.Container) bool {
	if container.RestartPolicy != nil {
		return *container.RestartPolicy != v1.ContainerRestartPolicyNever
	}
	return pod.Spec.RestartPolicy != v1.RestartPolicyNever
}

// InitRestartable reports whether restart rules or policies let a failed non-sidecar init container (see InitFailed) restart.
func InitRestartable(pod *v1.Pod, container *v1.Container, instance *cri.ContainerStatus) bool {
	return requestsRestart(matchedRule(container, instance.ExitCode)) || MayRetry(pod, container)
}

// ShouldRestart reports whether the next sync must start the container, given its newest instance (nil for none). It is always
// false for a pod that is being deleted.
func ShouldRestart(pod *v1.Pod, container *v1.Container, newest *cri.ContainerStatus) bool {
	if pod.DeletionTimestamp != nil {
		return false
	}
	if newest == nil {
		return true
	}
	switch newest.State {
	case cri.ContainerRunning:
		return false
	case cri.ContainerExited:
		return Restartable(pod, container, newest.ExitCode)
	default:
		return true
	}
}

// InitFailed reports whether an exited non-sidecar init container failed. An OOM kill is a failure regardless of the exit code.
func InitFailed(instance *cri.ContainerStatus) bool {
	return instance.ExitCode != 0 || instance.Reason == cri.ReasonOOMKilled
}

// matchedRule returns the first restart rule that matches exitCode, or nil. Rules apply only if the container sets restartPolicy.
func matchedRule(c *v1.Container, exitCode int32) *v1.ContainerRestartRule {
	if c.RestartPolicy == nil {
		return nil
	}
	for i := range c.RestartPolicyRules {
		codes := c.RestartPolicyRules[i].ExitCodes
		if codes == nil {
			continue
		}
		listed := slices.Contains(codes.Values, exitCode)
		if (codes.Operator == v1.ContainerRestartRuleOnExitCodesOpIn && listed) ||
			(codes.Operator == v1.ContainerRestartRuleOnExitCodesOpNotIn && !listed) {
			return &c.RestartPolicyRules[i]
		}
	}
	return nil
}

// requestsRestart reports whether the rule, which may be nil, has one of the two actions that restart the container.
func requestsRestart(rule *v1.ContainerRestartRule) bool {
	return rule != nil && (rule.Action == v1.ContainerRestartRuleActionRestart ||
		rule.Action == v1.ContainerRestartRuleActionRestartAllContainers)
}
