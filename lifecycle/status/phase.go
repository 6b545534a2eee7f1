// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// tally counts a pod's containers by state.
type tally struct {
	// Non-sidecar init containers that have not exited yet, and those that failed and will not restart.
	pendingInit, failedInit int
	// Sidecars that have not started yet.
	pendingSidecars int
	// Sidecars and regular containers.
	unknown, running, waiting int
	// Regular containers that exited: all of them, those that will not restart, and those with exit code 0.
	stopped, finished, succeeded int
}

// phase computes the pod phase from the container statuses. terminal is set if the pod has been terminated, and pastInit if a
// regular container exists in the current sandbox.
func phase(pod *v1.Pod, status *v1.PodStatus, terminal, pastInit bool) v1.PodPhase {
	t := count(pod, status)
	switch {
	case t.failedInit > 0:
		return v1.PodFailed
	case t.pendingInit > 0, t.pendingSidecars > 0 && !pastInit, t.waiting > 0:
		return v1.PodPending
	case t.running > 0 && t.unknown == 0:
		return v1.PodRunning
	case t.running == 0 && t.stopped > 0 && t.unknown == 0:
		return stoppedPhase(t, terminal)
	default:
		return v1.PodPending
	}
}

// stoppedPhase returns the phase of a pod with no running containers. A pending restart keeps a non-terminated pod Running.
func stoppedPhase(t tally, terminal bool) v1.PodPhase {
	switch {
	case !terminal && t.stopped != t.finished:
		return v1.PodRunning
	case t.stopped == t.succeeded:
		return v1.PodSucceeded
	default:
		return v1.PodFailed
	}
}

// IsDone reports whether no regular container will run again, after either success or failure. Sidecars may still be running.
func IsDone(pod *v1.Pod, status *v1.PodStatus) bool {
	t := count(pod, status)
	return t.failedInit > 0 || t.finished == len(pod.Spec.Containers)
}

func count(pod *v1.Pod, status *v1.PodStatus) tally {
	var t tally
	for i := range pod.Spec.InitContainers {
		c := &pod.Spec.InitContainers[i]
		st := podrules.FindStatus(status.InitContainerStatuses, c.Name)
		if podrules.IsSidecar(c) {
			t.countSidecar(st)
		} else {
			t.countInit(pod, c, st)
		}
	}
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		t.countRegular(pod, c, podrules.FindStatus(status.ContainerStatuses, c.Name))
	}
	return t
}

func (t *tally) countInit(pod *v1.Pod, c *v1.Container, st *v1.ContainerStatus) {
	ended := lastExit(st)
	if ended == nil {
		t.pendingInit++
		return
	}
	instance := cri.ContainerStatus{ExitCode: ended.ExitCode, Reason: ended.Reason}
	if podrules.InitFailed(&instance) && ended.Reason != podrules.ReasonRestartingAll && !podrules.InitRestartable(pod, c, &instance) {
		t.failedInit++
	}
}

// countSidecar ignores an exited sidecar: either it restarts or the pod is finishing, and neither affects the phase.
func (t *tally) countSidecar(st *v1.ContainerStatus) {
	switch {
	case st == nil:
		t.unknown++
	case st.State.Running != nil:
		t.running++
		if st.Started == nil || !*st.Started {
			t.pendingSidecars++
		}
	case lastExit(st) != nil:
	case st.State.Waiting != nil:
		t.waiting++
		t.pendingSidecars++
	default:
		t.unknown++
		t.pendingSidecars++
	}
}

func (t *tally) countRegular(pod *v1.Pod, c *v1.Container, st *v1.ContainerStatus) {
	ended := lastExit(st)
	switch {
	case st == nil:
		t.unknown++
	case st.State.Running != nil:
		t.running++
	case ended != nil:
		t.stopped++
		if ended.Reason != podrules.ReasonRestartingAll && !podrules.Restartable(pod, c, ended.ExitCode) {
			t.finished++
		}
		// A container that is waiting to restart has not succeeded, regardless of its last exit code.
		if st.State.Terminated != nil && ended.ExitCode == 0 {
			t.succeeded++
		}
	case st.State.Waiting != nil:
		t.waiting++
	default:
		t.unknown++
	}
}

// lastExit returns the container's terminated state, or its lastState if it is waiting. It is nil if the container runs or never exited.
func lastExit(st *v1.ContainerStatus) *v1.ContainerStateTerminated {
	switch {
	case st == nil || st.State.Running != nil:
		return nil
	case st.State.Terminated != nil:
		return st.State.Terminated
	case st.State.Waiting != nil:
		return st.LastTerminationState.Terminated
	default:
		return nil
	}
}
