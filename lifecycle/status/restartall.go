// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// removedToRestart reports whether a container without an instance was removed for a RestartAllContainers rule: the rule is
// still triggered, the previous status has the AllContainersRestarting condition, or the container's waiting reason shows it.
func (g *generator) removedToRestart(c *v1.Container, old *v1.ContainerStatus) bool {
	if old == nil || g.terminating() || podrules.Terminal(g.old.Phase) || !podrules.HasRestartAllRule(g.in.Pod) {
		return false
	}
	if podrules.RestartAllTriggered(g.in.Pod, g.in.Runtime) {
		return true
	}
	if published := condition(g.old.Conditions, v1.AllContainersRestarting); published != nil && published.Status == v1.ConditionTrue {
		return true
	}
	reason, _, ok := g.in.WaitingReason(c.Name)
	return ok && reason == podrules.ReasonRestartingAll
}

// restarted builds the status of a container removed for a RestartAllContainers rule. It counts the removed instance, which the
// runtime no longer lists, and replaces its exit code, because the container restarts regardless of that code.
func (g *generator) restarted(c *v1.Container, old *v1.ContainerStatus) v1.ContainerStatus {
	st := v1.ContainerStatus{
		Name: c.Name, Image: c.Image, RestartCount: old.RestartCount,
		State: v1.ContainerState{Waiting: &v1.ContainerStateWaiting{
			Reason: podrules.ReasonRestartingAll, Message: podrules.MessageRestartingAll,
		}},
		LastTerminationState: *old.LastTerminationState.DeepCopy(),
	}
	ended := podrules.InstanceTermination(old)
	if old.State.Running == nil && ended == nil {
		return st
	}
	if ended == nil || ended.Reason != ReasonStatusUnknown {
		st.RestartCount++
	}
	st.LastTerminationState.Terminated = &v1.ContainerStateTerminated{
		ExitCode: exitCodeUnknown, Reason: podrules.ReasonRestartingAll, Message: podrules.MessageRestartingAll,
	}
	return st
}

// allRestarting computes the AllContainersRestarting condition, which only pods with a RestartAllContainers rule have.
func (g *generator) allRestarting(phase v1.PodPhase) v1.PodCondition {
	switch {
	case podrules.Terminal(phase):
		return notTrue(v1.AllContainersRestarting, terminalReason(phase), "")
	case podrules.RestartAllTriggered(g.in.Pod, g.in.Runtime):
		return v1.PodCondition{
			Type: v1.AllContainersRestarting, Status: v1.ConditionTrue, Reason: reasonRestartAllStarted, Message: messageRestartAll,
		}
	default:
		return notTrue(v1.AllContainersRestarting, "", "")
	}
}
