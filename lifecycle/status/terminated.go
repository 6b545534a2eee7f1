// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// terminated builds the terminated state of an exited instance. known is its previously reported state, if any, which preserves
// the exit code if the runtime has lost it and the termination message if the file is gone.
func (g *generator) terminated(r *cri.ContainerStatus, known *v1.ContainerStateTerminated) *v1.ContainerStateTerminated {
	t := &v1.ContainerStateTerminated{
		ExitCode:    r.ExitCode,
		Reason:      r.Reason,
		Message:     r.Message,
		StartedAt:   startTime(r),
		FinishedAt:  apiTime(r.FinishedAt),
		ContainerID: cri.APIContainerID(r.ID),
	}
	if known != nil && isSynthetic(t) && !isSynthetic(known) {
		return known.DeepCopy()
	}
	fromContainer := g.in.TerminationMessage(r)
	t.Message = joinMessages(r.Message, fromContainer)
	// The previously reported message is already complete, and is the only source once the file is gone.
	if known != nil && known.Message != "" && !isSynthetic(known) && (fromContainer == "" || fromContainer == known.Message) {
		t.Message = known.Message
	}
	return t
}

// lastTermination returns the container's lastState.terminated, from the second newest instance or, if that was removed, from the
// previous status. While the current instance is unchanged, an exit that a later one replaced in the status is not reported again,
// because the node may no longer know how it interpreted that exit. Exits are ordered by their position in the status, because the
// host's clock may have been stepped.
func (g *generator) lastTermination(st, old *v1.ContainerStatus, second *cri.ContainerStatus) *v1.ContainerStateTerminated {
	var recorded *v1.ContainerStateTerminated
	follows := old == nil || old.ContainerID != st.ContainerID
	if second != nil && second.State == cri.ContainerExited {
		if known := knownTermination(old, cri.APIContainerID(second.ID)); known != nil || follows {
			recorded = g.terminated(second, known)
		}
	}
	if old == nil {
		return recorded
	}
	var exits []*v1.ContainerStateTerminated // newest first
	if follows && second != nil && (second.RestartCount >= old.RestartCount || cri.APIContainerID(second.ID) == old.ContainerID) {
		exits = append(exits, recorded)
	}
	if follows {
		exits = append(exits, old.State.Terminated)
	}
	if !isSame(old.LastTerminationState.Terminated, st.State.Terminated) {
		exits = append(exits, old.LastTerminationState.Terminated)
	}
	last := latest(append(exits, recorded))
	if isSame(last, recorded) {
		last = recorded // the runtime's version has more detail
	}
	if last == nil && old.State.Running != nil && follows {
		last = syntheticExit(messageNotFoundDeleted, old.ContainerID)
	}
	return last.DeepCopy()
}

// latest returns the first state that has a finish time, or else the first non-nil one, so real exits win over synthetic ones.
func latest(exits []*v1.ContainerStateTerminated) (found *v1.ContainerStateTerminated) {
	for _, exit := range exits {
		if exit != nil && !exit.FinishedAt.IsZero() {
			return exit
		}
		if found == nil {
			found = exit
		}
	}
	return found
}

// knownTermination returns the previously reported terminated state of the given instance, or nil.
func knownTermination(old *v1.ContainerStatus, id string) *v1.ContainerStateTerminated {
	if old == nil {
		return nil
	}
	for _, t := range []*v1.ContainerStateTerminated{old.State.Terminated, old.LastTerminationState.Terminated} {
		if t != nil && t.ContainerID == id {
			return t
		}
	}
	return nil
}

// cancelRestart reports a container as terminated if it was waiting for a restart that will not happen.
func cancelRestart(st *v1.ContainerStatus) {
	if st.State.Waiting == nil {
		return
	}
	if ended := podrules.InstanceTermination(st); ended != nil {
		st.State = v1.ContainerState{Terminated: ended}
		st.LastTerminationState = v1.ContainerState{}
	}
}

func isSame(a, b *v1.ContainerStateTerminated) bool {
	return a != nil && b != nil && a.ContainerID != "" && a.ContainerID == b.ContainerID
}

// syntheticExit returns the terminated state of a container whose exit code was never observed.
func syntheticExit(message, id string) *v1.ContainerStateTerminated {
	return &v1.ContainerStateTerminated{
		Reason: ReasonStatusUnknown, Message: message, ExitCode: exitCodeUnknown, ContainerID: id,
	}
}

// isSynthetic reports whether Tombolo or the runtime substituted the exit code because the real one is unknown.
func isSynthetic(t *v1.ContainerStateTerminated) bool {
	return t != nil && (t.Reason == ReasonStatusUnknown ||
		t.Reason == runtimeReasonUnknown && t.ExitCode == runtimeExitCodeUnknown)
}

// startTime returns an exited container's start time. As in the kubelet, a container that failed to start gets the Unix epoch.
func startTime(r *cri.ContainerStatus) metav1.Time {
	if r.StartedAt.IsZero() && !r.FinishedAt.IsZero() {
		return metav1.Unix(0, 0)
	}
	return apiTime(r.StartedAt)
}

// apiTime truncates a time to seconds, the precision of the API.
func apiTime(t time.Time) metav1.Time {
	if t.IsZero() {
		return metav1.Time{}
	}
	return metav1.NewTime(t.Truncate(time.Second))
}
