// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// Termination reason and message of an interrupted container. The message must not change: publishedAsInterrupted matches it
// in statuses written by earlier versions.
const (
	reasonInterrupted  = "Error"
	messageInterrupted = "It was stopped before its work was done, and then ended with exit code 0."
)

// Interrupts returns a Notice that flags containers that are stopped before completion although their pod was not deleted. If it
// is unknown whether the stop interrupted a container, one that may restart is flagged, and any other is judged by its exit code.
func (s *Syncer) Interrupts(pod *v1.Pod) termination.Notice {
	return func(ctx context.Context, instance *cri.ContainerStatus) (stopped func(error)) {
		c, _ := podrules.Find(pod, instance.Name)
		if !completesOnSuccess(pod, instance.Name) {
			return func(error) {}
		}
		retry := podrules.MayRetry(pod, c)
		now, err := s.opts.Runtime.ContainerStatus(ctx, instance.ID)
		if err == nil && now.GetState() == runtimeapi.ContainerState_CONTAINER_EXITED || err != nil && !retry {
			return func(error) {}
		}
		s.interrupted.Set(pod.UID, instance.ID, true)
		return func(err error) {
			if err != nil && (!retry || !cri.OutcomeUnknown(err)) {
				s.interrupted.Set(pod.UID, instance.ID, false)
			}
		}
	}
}

// Interpret returns the runtime status with interrupted containers marked as failed; it does not modify its argument. Many
// processes exit with code 0 on the stop signal. If the node stopped such a container in a pod that was not deleted, the exit code
// must not count as success, or a Job would complete without having done its work.
func (s *Syncer) Interpret(pod *v1.Pod, status *cri.PodStatus) *cri.PodStatus {
	out := status
	for i := range status.Containers {
		if !s.wasInterrupted(pod, &status.Containers[i]) {
			continue
		}
		if out == status {
			copied := *status
			copied.Containers = slices.Clone(status.Containers)
			out = &copied
		}
		instance := &out.Containers[i]
		instance.ExitCode, instance.Reason, instance.Message = cri.ExitKilled, reasonInterrupted, messageInterrupted
		instance.Interrupted = true
	}
	return out
}

// wasInterrupted reports whether the instance's exit code 0 would be mistaken for successful completion.
func (s *Syncer) wasInterrupted(pod *v1.Pod, instance *cri.ContainerStatus) bool {
	return instance.State == cri.ContainerExited && instance.ExitCode == 0 && completesOnSuccess(pod, instance.Name) &&
		(s.interrupted.Get(pod.UID, instance.ID) || publishedAsInterrupted(pod, instance))
}

// completesOnSuccess reports whether exit code 0 completes the container instead of restarting it.
func completesOnSuccess(pod *v1.Pod, name string) bool {
	c, kind := podrules.Find(pod, name)
	return kind == podrules.InitContainer || kind == podrules.RegularContainer && !podrules.Restartable(pod, c, 0)
}

// publishedAsInterrupted reports whether the API status, possibly from a previous node process, shows the instance as interrupted.
func publishedAsInterrupted(pod *v1.Pod, instance *cri.ContainerStatus) bool {
	status := podrules.Published(pod, instance.Name)
	if status == nil {
		return false
	}
	matches := func(t *v1.ContainerStateTerminated) bool {
		return t != nil && t.ContainerID == cri.APIContainerID(instance.ID) && strings.HasPrefix(t.Message, messageInterrupted)
	}
	return matches(status.State.Terminated) || matches(status.LastTerminationState.Terminated)
}
