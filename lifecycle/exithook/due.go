// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Annotation opts a pod in when it is "true".
const Annotation = "tombolo.dev/prestop-on-exit"

func optedIn(pod *v1.Pod) bool { return pod.Annotations[Annotation] == "true" }

// NeedsClock reports whether exit hooks may be due, so that the host's clock offset is needed to interpret exit times. It is
// false while a regular container may be running. Sidecars and ephemeral containers keep running until the hooks finish.
func NeedsClock(pod *v1.Pod, status *cri.PodStatus) bool {
	if !optedIn(pod) || status == nil {
		return false
	}
	for i := range pod.Spec.Containers {
		if instance := status.Newest(pod.Spec.Containers[i].Name); instance != nil && instance.MayRun() {
			return false
		}
	}
	return true
}

// Input is the input of Due.
type Input struct {
	Pod *v1.Pod
	// Status is the runtime status at the start of the pod's termination, or a later one.
	Status *cri.PodStatus
	// Completed is set if this process saw all regular containers finish before termination was requested.
	Completed bool
	// ClockOffset is how far the host's clock is ahead of the node's.
	ClockOffset time.Duration
}

// Hook is an exit hook that is due.
type Hook struct {
	Container *v1.Container
	// Record is the runtime status of the exited container.
	Record *cri.ContainerStatus
	// Runner is the runtime status of the container that runs an exec hook, or nil if it has not been created.
	Runner *cri.ContainerStatus
}

// Due returns the hooks of the exited regular containers if the pod completed on its own. The result includes hooks that already
// ran; Runner detects those. Sidecars are excluded, because normal termination stops them and runs their preStop hooks.
func Due(in Input) []Hook {
	if !NeedsClock(in.Pod, in.Status) || !completedOnItsOwn(in) {
		return nil
	}
	var due []Hook
	for i := range in.Pod.Spec.Containers {
		c := &in.Pod.Spec.Containers[i]
		instance := in.Status.Newest(c.Name)
		if c.Lifecycle == nil || c.Lifecycle.PreStop == nil || !ran(instance) {
			continue
		}
		due = append(due, Hook{Container: c, Record: instance, Runner: in.Status.ExitHook(c.Name)})
	}
	return due
}

// ran reports whether the container started and exited. A container that failed to start has nothing to clean up.
func ran(instance *cri.ContainerStatus) bool {
	return instance != nil && instance.State == cri.ContainerExited && !instance.StartedAt.IsZero()
}

// completedOnItsOwn reports whether the pod's regular containers finished without being stopped. Either this process saw that,
// or an existing hook container proves that a previous process did, or all containers exited before the pod's deletion was
// requested. A pod that another writer marked as Failed does not qualify.
func completedOnItsOwn(in Input) bool {
	return in.Completed || len(in.Status.ExitHooks) > 0 || exitedBeforeDeletion(in)
}

// exitedBeforeDeletion compares host timestamps with the API server's, which are truncated to seconds. In a tie the deletion wins.
func exitedBeforeDeletion(in Input) bool {
	pod := in.Pod
	if pod.DeletionTimestamp == nil || podrules.Terminal(pod.Status.Phase) || !podrules.RegularFinished(pod, in.Status) {
		return false
	}
	requested := pod.DeletionTimestamp.Add(-podrules.GracePeriod(pod, 0))
	for i := range pod.Spec.Containers {
		if !in.Status.Newest(pod.Spec.Containers[i].Name).FinishedAt.Add(-in.ClockOffset).Before(requested) {
			return false
		}
	}
	return true
}
