// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// Reasons for which a sync kills a container, besides the failed probes in package termination.
const (
	// KillDefinitionChanged means that the container's spec changed since it was created.
	KillDefinitionChanged termination.KillReason = "DefinitionChanged"
	// KillUnknown means that the runtime reports the container's state as unknown, so it may still be running.
	KillUnknown termination.KillReason = "Unknown"
	// KillStray means that the container runs alongside a newer instance, or outside the pod's current sandbox.
	KillStray termination.KillReason = "Stray"
	// KillPostStartFailed means that the container's postStart hook failed.
	KillPostStartFailed termination.KillReason = "PostStartFailed"
	// KillResize means that the container was resized and its resizePolicy requires a restart.
	KillResize termination.KillReason = "Resize"
	// KillRestartAll means that a RestartAllContainers rule fired. The container gets no preStop hook and no grace period.
	KillRestartAll termination.KillReason = "RestartAllContainers"
)

// ContainerKill is a container to kill. Message is the message of its Killing event.
type ContainerKill struct {
	Container *cri.ContainerStatus
	Reason    termination.KillReason
	Message   string
}

// Actions is the plan of one sync, executed in field order. Containers to start are identified by their index in the spec.
type Actions struct {
	// KillPod stops all containers and sandboxes of the pod. CreateSandbox creates a new sandbox afterwards.
	KillPod       bool
	CreateSandbox bool
	// SandboxID is the sandbox to use, or "" if one must be created. Attempt is that sandbox's attempt number.
	SandboxID string
	Attempt   uint32
	// ToKill lists individual containers to kill. It is empty if KillPod is set.
	ToKill []ContainerKill
	// ToRemove lists the containers to remove, in order and keeping their logs, for a RestartAllContainers rule. Such a sync
	// starts nothing; the next one begins with the init containers.
	ToRemove []*cri.ContainerStatus
	// ToHook lists running containers whose postStart hook is not known to have finished.
	ToHook []*cri.ContainerStatus
	// EphemeralToStart, InitToStart (including sidecars) and ToStart (regular) list the containers to start, in spec order.
	EphemeralToStart []int
	InitToStart      []int
	ToStart          []int
}

func (a *Actions) starts() bool {
	return a.CreateSandbox || len(a.EphemeralToStart) > 0 || len(a.InitToStart) > 0 || len(a.ToStart) > 0
}

// Input is the input for computing Actions.
type Input struct {
	Pod    *v1.Pod
	Status *cri.PodStatus
	Probes podrules.ProbeResults
	// AwaitsPostStart reports whether a running container's postStart hook has yet to succeed.
	AwaitsPostStart func(cs *cri.ContainerStatus) bool
	// ResizeRestarts reports whether a resize requires a restart of the running container.
	ResizeRestarts func(c *v1.Container, cs *cri.ContainerStatus) bool
	// Killing returns the reason of a kill that an earlier sync began, or "". Such a kill is completed even if its reason no
	// longer applies.
	Killing func(id string) termination.KillReason
	// StartedBefore reports whether this process started the named container. The API status covers earlier starts.
	StartedBefore func(container string) bool
	// Known holds the latest generated container statuses, which may be newer than Pod.Status.
	Known []v1.ContainerStatus
}

// isNew reports whether no container of the pod ever ran. After RestartAllContainers only the API status shows earlier runs.
func (in *Input) isNew() bool {
	if len(in.Status.Containers) > 0 {
		return false
	}
	statuses := slices.Concat(in.Known, in.Pod.Status.InitContainerStatuses, in.Pod.Status.ContainerStatuses)
	return !slices.ContainsFunc(statuses, func(status v1.ContainerStatus) bool { return ran(&status) })
}

// computeActions compares a pod's spec with its runtime status. The result points into in.Status.
//
// A pod that is being deleted gets no actions, because package termination stops it. A container is started only if the same
// actions kill every other instance of it that may be running.
func computeActions(in Input) Actions {
	if in.Pod.DeletionTimestamp != nil {
		return Actions{}
	}
	need := podrules.SandboxNeedOf(in.Pod, in.Status)
	p := plan{Input: in, actions: Actions{SandboxID: need.SandboxID, Attempt: need.Attempt}}
	if podrules.RestartAllTriggered(in.Pod, in.Status) { // once its containers are removed, even a run-once pod can get a new sandbox
		p.restartAll()
		return p.actions
	}
	if need.New {
		return newSandboxActions(in, need)
	}
	p.killStrays()
	p.ephemeral()
	if p.planInit() {
		p.regular()
	}
	if p.actions.KillPod {
		return Actions{KillPod: true, SandboxID: need.SandboxID, Attempt: need.Attempt}
	}
	return p.actions
}

// newSandboxActions plans the sync of a pod without a usable sandbox: kill everything, then start over from the first init
// container, unless the pod must not run again.
func newSandboxActions(in Input, need podrules.SandboxNeed) Actions {
	pod, status := in.Pod, in.Status
	a := Actions{
		KillPod: len(status.Sandboxes) > 0 || anyMayRun(status),
		Attempt: need.Attempt,
	}
	if runsOnce(pod, status) {
		return a
	}
	var start []int
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		if !in.finished(c, status.Newest(c.Name)) {
			start = append(start, i)
		}
	}
	if len(start) == 0 {
		return a
	}
	a.CreateSandbox = true
	if len(pod.Spec.InitContainers) > 0 {
		a.InitToStart = []int{0}
	} else {
		a.ToStart = start
	}
	return a
}

// CannotRunAgain reports whether a pod with restartPolicy Never lost its sandbox after it began to run. Its remaining containers
// will never start, regardless of their statuses. The kubelet leaves such a pod Pending forever.
func CannotRunAgain(pod *v1.Pod, status *cri.PodStatus) bool {
	return podrules.SandboxNeedOf(pod, status).New && runsOnce(pod, status) && !podrules.RestartAllTriggered(pod, status)
}

// runsOnce reports whether the pod's restartPolicy forbids running it in another sandbox.
func runsOnce(pod *v1.Pod, status *cri.PodStatus) bool {
	return pod.Spec.RestartPolicy == v1.RestartPolicyNever && hasRun(pod, status)
}

// hasRun reports whether a run-once pod has used its run. Containers that never started and ephemeral containers do not count.
// Neither do succeeded init containers: they must be able to rerun, or the pod would never get past them.
func hasRun(pod *v1.Pod, status *cri.PodStatus) bool {
	for i := range status.Containers {
		instance := &status.Containers[i]
		switch {
		case instance.State == cri.ContainerCreated, kindOf(pod, instance.Name) == podrules.EphemeralContainer:
		case isRegular(pod, instance.Name):
			return true
		case instance.State != cri.ContainerExited || podrules.InitFailed(instance):
			return true
		}
	}
	return false
}

func isRegular(pod *v1.Pod, name string) bool { return kindOf(pod, name) == podrules.RegularContainer }

func kindOf(pod *v1.Pod, name string) podrules.ContainerKind {
	_, kind := podrules.Find(pod, name)
	return kind
}

func anyMayRun(status *cri.PodStatus) bool {
	return slices.ContainsFunc(status.Containers, func(c cri.ContainerStatus) bool { return c.MayRun() })
}
