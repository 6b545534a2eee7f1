// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// CouldHaveRunningContainers reports whether the pod may have running containers. For a pod without a worker it is true until the
// first call to Forget, because the desired set is incomplete before that.
func (w *Workers) CouldHaveRunningContainers(uid types.UID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wk, ok := w.byUID[uid]; ok {
		return wk.state.terminatedAt.IsZero()
	}
	return !w.synced
}

// TerminationRequested reports whether the pod is terminating or has terminated.
func (w *Workers) TerminationRequested(uid types.UID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	wk, ok := w.byUID[uid]
	return ok && !wk.state.terminatingAt.IsZero()
}

// ContentRemovable reports whether all of the pod's dead containers, sandboxes and logs may be removed. desired is whether the pod
// still exists in the API server. For a pod without a worker the result is false until the first call to Forget.
func (w *Workers) ContentRemovable(uid types.UID, desired bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wk, ok := w.byUID[uid]; ok {
		return wk.state.deleted && wk.state.finished && !desired
	}
	return w.synced && !desired
}

// NameInUse reports whether another pod with the same namespace and name may have running containers.
func (w *Workers) NameInUse(pod *v1.Pod) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for uid, wk := range w.byUID {
		if uid == pod.UID || !wk.state.terminatedAt.IsZero() {
			continue
		}
		if wk.pod != nil && wk.pod.Namespace == pod.Namespace && wk.pod.Name == pod.Name ||
			wk.runtime != nil && wk.runtime.Namespace == pod.Namespace && wk.runtime.Name == pod.Name {
			return true
		}
	}
	return false
}

// FirstSeen returns when the pod's worker received its first update, or zero if the pod has no worker.
func (w *Workers) FirstSeen(uid types.UID) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wk, ok := w.byUID[uid]; ok {
		return wk.state.firstSeen
	}
	return time.Time{}
}

// Known reports whether the pod has a worker.
func (w *Workers) Known(uid types.UID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, ok := w.byUID[uid]
	return ok
}

// Finished reports whether the pod's worker has completed all phases.
func (w *Workers) Finished(uid types.UID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	wk, ok := w.byUID[uid]
	return ok && wk.state.finished
}
