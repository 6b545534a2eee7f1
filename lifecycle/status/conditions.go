// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// isOwned reports whether only the node writes the condition.
func isOwned(t v1.PodConditionType) bool {
	switch t {
	case v1.PodScheduled, v1.PodReadyToStartContainers, v1.PodInitialized, v1.ContainersReady, v1.PodReady,
		v1.PodResizePending, v1.PodResizeInProgress, v1.AllContainersRestarting:
		return true
	default:
		return false
	}
}

// isNodeWritten reports whether the node writes the condition, exclusively or not.
func isNodeWritten(t v1.PodConditionType) bool {
	return isOwned(t) || isShared(t)
}

func isResize(t v1.PodConditionType) bool {
	return t == v1.PodResizePending || t == v1.PodResizeInProgress
}

// isShared reports whether both the node and other components write the condition.
func isShared(t v1.PodConditionType) bool {
	return t == v1.DisruptionTarget
}

// conditions returns the other writers' conditions from the API status, followed by the node's.
func (g *generator) conditions(status *v1.PodStatus) []v1.PodCondition {
	var list []v1.PodCondition
	for i := range g.in.Pod.Status.Conditions {
		if c := &g.in.Pod.Status.Conditions[i]; !isNodeWritten(c.Type) {
			list = append(list, *c)
		}
	}
	if c := cmp.Or(condition(g.old.Conditions, v1.DisruptionTarget), condition(g.in.Pod.Status.Conditions, v1.DisruptionTarget)); c != nil {
		list = append(list, *c)
	}
	if message := g.disruption(status); message != "" {
		list = replaceCondition(list, disruptionTarget(g.in.Pod, message))
	}
	containersReady := g.containersReady(status)
	ours := []v1.PodCondition{
		g.readyToStart(),
		g.initialized(status),
		readyCondition(g.in.Pod, containersReady, list),
		containersReady,
		{Type: v1.PodScheduled, Status: v1.ConditionTrue},
	}
	if podrules.HasRestartAllRule(g.in.Pod) {
		ours = append(ours, g.allRestarting(status.Phase))
	}
	for _, c := range ours {
		c.ObservedGeneration = g.in.Pod.Generation
		list = append(list, c)
	}
	if !podrules.Terminal(status.Phase) {
		list = append(list, g.in.Resize...)
	}
	keepTransitionTimes(list, g.old.Conditions, g.in.Now)
	return list
}

// readyToStart computes PodReadyToStartContainers. It keeps the previous condition if the runtime status is stale.
func (g *generator) readyToStart() v1.PodCondition {
	if known := condition(g.old.Conditions, v1.PodReadyToStartContainers); known != nil && g.in.SandboxCreated {
		return *known
	}
	need := podrules.SandboxNeedOf(g.in.Pod, g.in.Runtime)
	if need.New {
		return notTrue(v1.PodReadyToStartContainers, reasonSandboxNotReady, need.Message)
	}
	return isTrue(v1.PodReadyToStartContainers)
}

// initialized computes the Initialized condition. It stays true once set, even if a new sandbox reruns the init containers.
func (g *generator) initialized(status *v1.PodStatus) v1.PodCondition {
	if status.Phase == v1.PodSucceeded {
		return v1.PodCondition{Type: v1.PodInitialized, Status: v1.ConditionTrue, Reason: reasonPodCompleted}
	}
	for i := range status.ContainerStatuses {
		if state := &status.ContainerStatuses[i].State; state.Running != nil || state.Terminated != nil {
			return isTrue(v1.PodInitialized)
		}
	}
	var unknown, incomplete []string
	for i := range g.in.Pod.Spec.InitContainers {
		c := &g.in.Pod.Spec.InitContainers[i]
		st := podrules.FindStatus(status.InitContainerStatuses, c.Name)
		switch {
		case st == nil:
			unknown = append(unknown, c.Name)
		case podrules.IsSidecar(c) && (st.Started == nil || !*st.Started), !podrules.IsSidecar(c) && !st.Ready:
			incomplete = append(incomplete, c.Name)
		}
	}
	if c := condition(g.old.Conditions, v1.PodInitialized); c != nil && c.Status == v1.ConditionTrue {
		return isTrue(v1.PodInitialized)
	}
	if message := namesMessage(unknown, incomplete, "incomplete"); message != "" {
		return notTrue(v1.PodInitialized, reasonNotInitialized, message)
	}
	return isTrue(v1.PodInitialized)
}

// containersReady computes the ContainersReady condition from all sidecars and regular containers.
func (g *generator) containersReady(status *v1.PodStatus) v1.PodCondition {
	if podrules.Terminal(status.Phase) {
		return notTrue(v1.ContainersReady, terminalReason(status.Phase), "")
	}
	if status.ContainerStatuses == nil {
		return notTrue(v1.ContainersReady, reasonUnknownContainers, "")
	}
	var unknown, unready []string
	for kind, c := range podrules.Containers(g.in.Pod) {
		switch st := findStatus(status, kind, c.Name); {
		case kind != podrules.Sidecar && kind != podrules.RegularContainer:
		case st == nil:
			unknown = append(unknown, c.Name)
		case !st.Ready:
			unready = append(unready, c.Name)
		}
	}
	if message := namesMessage(unknown, unready, "unready"); message != "" {
		return notTrue(v1.ContainersReady, reasonNotReady, message)
	}
	return isTrue(v1.ContainersReady)
}

// readyCondition computes the Ready condition from ContainersReady and the readiness gate conditions, which other components write.
func readyCondition(pod *v1.Pod, containersReady v1.PodCondition, others []v1.PodCondition) v1.PodCondition {
	if containersReady.Status != v1.ConditionTrue {
		return notTrue(v1.PodReady, containersReady.Reason, containersReady.Message)
	}
	var messages []string
	for _, gate := range pod.Spec.ReadinessGates {
		switch c := condition(others, gate.ConditionType); {
		case c == nil:
			messages = append(messages, fmt.Sprintf("corresponding condition of pod readiness gate %q does not exist.", gate.ConditionType))
		case c.Status != v1.ConditionTrue:
			messages = append(messages, fmt.Sprintf("the status of pod readiness gate %q is not \"True\", but %v", gate.ConditionType, c.Status))
		}
	}
	if len(messages) > 0 {
		return notTrue(v1.PodReady, reasonGatesNotReady, strings.Join(messages, ", "))
	}
	return isTrue(v1.PodReady)
}

// ReadyIsStale reports whether the pod's Ready condition disagrees with its ContainersReady and readiness gate conditions.
func ReadyIsStale(pod *v1.Pod) bool {
	containers := condition(pod.Status.Conditions, v1.ContainersReady)
	if containers == nil || len(pod.Spec.ReadinessGates) == 0 {
		return false
	}
	want := readyCondition(pod, *containers, pod.Status.Conditions)
	return !sameCondition(&want, condition(pod.Status.Conditions, v1.PodReady))
}

// WithSandbox returns a copy of last with PodReadyToStartContainers set to true, for publishing before a possibly slow image pull.
func WithSandbox(pod *v1.Pod, last v1.PodStatus, now time.Time) v1.PodStatus {
	status := *last.DeepCopy()
	c := isTrue(v1.PodReadyToStartContainers)
	c.ObservedGeneration = pod.Generation
	status.Conditions = replaceCondition(status.Conditions, c)
	keepTransitionTimes(status.Conditions, last.Conditions, now)
	return status
}

// keepTransitionTimes sets lastTransitionTime on the node's conditions: the old time if the status is unchanged, otherwise now,
// unless the condition carries its own new time. Resize conditions manage their own times.
func keepTransitionTimes(list, old []v1.PodCondition, now time.Time) {
	for i := range list {
		c := &list[i]
		if !isNodeWritten(c.Type) || isResize(c.Type) {
			continue
		}
		before := condition(old, c.Type)
		switch {
		case before != nil && before.Status == c.Status && !before.LastTransitionTime.IsZero():
			c.LastTransitionTime = before.LastTransitionTime
		case c.LastTransitionTime.IsZero(), before != nil && before.LastTransitionTime.Equal(&c.LastTransitionTime):
			c.LastTransitionTime = metav1.NewTime(now)
		}
	}
}

func namesMessage(unknown, lacking []string, what string) string {
	var parts []string
	if len(unknown) > 0 {
		parts = append(parts, fmt.Sprintf("containers with unknown status: %s", unknown))
	}
	if len(lacking) > 0 {
		parts = append(parts, fmt.Sprintf("containers with %s status: %s", what, lacking))
	}
	return strings.Join(parts, ", ")
}

func isTrue(t v1.PodConditionType) v1.PodCondition {
	return v1.PodCondition{Type: t, Status: v1.ConditionTrue}
}

func notTrue(t v1.PodConditionType, reason, message string) v1.PodCondition {
	return v1.PodCondition{Type: t, Status: v1.ConditionFalse, Reason: reason, Message: message}
}

func terminalReason(p v1.PodPhase) string {
	if p == v1.PodFailed {
		return reasonPodFailed
	}
	return reasonPodCompleted
}

// condition returns a pointer to the condition of type t in list, or nil.
func condition(list []v1.PodCondition, t v1.PodConditionType) *v1.PodCondition {
	for i := range list {
		if list[i].Type == t {
			return &list[i]
		}
	}
	return nil
}
