// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// maxDropDuration is how long invalid statuses of a pod are dropped. A transient bug clears within it, and a status that persists
// is taken as true, so that the guard cannot keep the API status wrong forever.
const maxDropDuration = 10 * time.Second

// dropInvalid reports whether to drop a status because of an invalid container state transition. The caller must hold m.mu.
func (m *Manager) dropInvalid(pod *v1.Pod, last, next *v1.PodStatus) bool {
	err := checkTransition(pod, last, next)
	if err == nil {
		delete(m.invalidSince, pod.UID)
		return false
	}
	log := m.opts.Logger.With("pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
	since, again := m.invalidSince[pod.UID]
	if again && m.opts.Clock.Since(since) >= maxDropDuration {
		delete(m.invalidSince, pod.UID)
		log.Error("Accepted pod status with a persistent invalid container state transition")
		return false
	}
	if !again {
		m.invalidSince[pod.UID] = m.opts.Clock.Now()
	}
	m.metrics.dropped.Inc()
	log.Error("Dropped pod status with an invalid container state transition")
	return true
}

// checkTransition returns an error if a non-restartable container leaves the terminated state, which indicates a bug in Tombolo.
// It allows the transition for sidecars, in pods with a RestartAllContainers rule, after a synthetic exit, and if a different
// instance is actually running.
func checkTransition(pod *v1.Pod, old, status *v1.PodStatus) error {
	if podrules.HasRestartAllRule(pod) && !podrules.Terminal(old.Phase) {
		return nil
	}
	for kind, c := range podrules.Containers(pod) {
		before, after := findStatus(old, kind, c.Name), findStatus(status, kind, c.Name)
		if before == nil || before.State.Terminated == nil || after == nil || after.State.Terminated != nil {
			continue
		}
		another := after.State.Running != nil && after.ContainerID != before.ContainerID
		if another || isSynthetic(before.State.Terminated) || mayStartAgain(pod, kind, c, before.State.Terminated) {
			continue
		}
		return fmt.Errorf("container %q exited with code %d and cannot restart, but the new status is not terminated",
			c.Name, before.State.Terminated.ExitCode)
	}
	return nil
}

// mayStartAgain reports whether a container may restart after the given exit. Ephemeral containers never do, and an OOM-killed
// init container counts as failed regardless of its exit code.
func mayStartAgain(pod *v1.Pod, kind podrules.ContainerKind, c *v1.Container, ended *v1.ContainerStateTerminated) bool {
	instance := cri.ContainerStatus{ExitCode: ended.ExitCode, Reason: ended.Reason}
	switch {
	case kind == podrules.EphemeralContainer:
		return false
	case kind == podrules.InitContainer && podrules.InitFailed(&instance):
		return podrules.InitRestartable(pod, c, &instance)
	default:
		return podrules.Restartable(pod, c, ended.ExitCode)
	}
}
