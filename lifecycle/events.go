// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

func (e *Engine) handlePod(ev PodEvent) {
	if ev.Pod != nil {
		e.log.Debug("Received pod event", "type", ev.Type.String(), "pod", ev.Pod.Namespace+"/"+ev.Pod.Name, "uid", ev.Pod.UID)
		ev.Pod = e.untrimmed(ev.Pod)
	}
	switch ev.Type {
	case SourceSynced:
		e.pods.MarkSynced()
		e.resizeAdmitter.retry()
	case PodAdded:
		e.handlePodAdded(ev.Pod)
		e.resizeAdmitter.retry()
	case PodUpdated:
		e.handlePodUpdated(ev.Pod)
	case PodReconciled:
		e.handlePodReconciled(ev.Pod)
	case PodRemoved:
		e.handlePodRemoved(ev.Pod)
	}
}

// untrimmed restores what admission.Trim has removed from a pod that is neither rejected nor waits. The status that causes the trimming
// may arrive after the pod's admission, also from an earlier process that has rejected a larger version.
func (e *Engine) untrimmed(pod *v1.Pod) *v1.Pod {
	late := admission.RejectedForSize(pod) && !e.pods.Rejected(pod.UID) || admission.AwaitsRoom(pod) && e.workers.Known(pod.UID)
	if !late {
		return pod
	}
	old, known := e.pods.Get(pod.UID)
	if !known {
		return pod
	}
	restored := *pod
	restored.Labels, restored.Spec = old.Labels, old.Spec
	return &restored
}

func (e *Engine) handlePodAdded(pod *v1.Pod) {
	if cri.Static(pod) && !e.workers.Known(pod.UID) {
		e.resetPod(pod.UID) // the same manifest may have been added and rejected before
	}
	e.pods.Put(pod)
	e.status.Observe(pod)
	if !e.admitter.admit(pod, false) {
		return
	}
	allocated := e.resizes.Add(pod)
	if !e.workers.Known(pod.UID) && e.waitsToStart(pod) { // an existing worker must learn that its pod was added again
		return
	}
	e.workers.Update(podworker.Update{Type: podworker.Create, Pod: allocated})
}

func (e *Engine) handlePodUpdated(pod *v1.Pod) {
	old := e.pods.Put(pod)
	e.status.Observe(pod)
	if e.pods.Rejected(pod.UID) {
		if pod.DeletionTimestamp != nil {
			e.status.Finish(pod)
		} else if e.admitter.correctable(pod.UID) { // the update may have corrected the field
			e.pods.Delete(pod.UID)
			e.handlePodAdded(pod)
		}
		return
	}
	if e.pods.Deferred(pod.UID) && (pod.DeletionTimestamp == nil || e.awaitsRoom(pod)) {
		return
	}
	if old != nil {
		for _, p := range admission.CheckUpdate(old, pod) {
			e.recorder.warn(pod, p.Reason, p.Message)
		}
	}
	e.workers.Update(podworker.Update{Type: podworker.Change, Pod: e.resizes.Desire(pod, e.resizeAdmitter.fits())})
	e.resizeAdmitter.retry()
}

// handlePodReconciled handles a status-only change, usually the node's own write. Two changes by other clients require a sync: a
// terminal phase, which terminates the pod, and a readiness gate condition, which may change the pod's readiness.
func (e *Engine) handlePodReconciled(pod *v1.Pod) {
	if cri.Static(pod) { // the event carries the mirror pod's status, which is not desired state
		e.status.Observe(pod)
		return
	}
	e.pods.Put(pod)
	e.status.Observe(pod)
	if podrules.Terminal(pod.Status.Phase) {
		e.resizeAdmitter.retry()
	}
	if e.pods.Rejected(pod.UID) || e.pods.Deferred(pod.UID) || e.workers.TerminationRequested(pod.UID) {
		return
	}
	if podrules.Terminal(pod.Status.Phase) || status.ReadyIsStale(pod) {
		e.update(podworker.Sync, pod)
	}
}

func (e *Engine) handlePodRemoved(pod *v1.Pod) {
	e.pods.Delete(pod.UID)
	e.admitter.forget(pod.UID)
	if e.workers.Known(pod.UID) {
		// Removal is how a static pod is deleted, so it keeps its grace period.
		e.workers.Update(podworker.Update{Type: podworker.Kill, Pod: e.resizes.Allocated(pod), Removed: !cri.Static(pod)})
	}
	e.resizes.Forget(pod.UID)
	e.resizeAdmitter.retry()
}

// waitsToStart reports whether a static pod must wait for its predecessor of the same name to terminate, for the cleanup of its
// own previous run, or for the end of a host shutdown. Housekeeping starts the pod afterwards.
func (e *Engine) waitsToStart(pod *v1.Pod) bool {
	return cri.Static(pod) && (e.shutdown.inProgress.Load() && !e.inRuntime(pod.UID) ||
		e.orphans.InFlight(pod.UID) || e.workers.NameInUse(pod) || len(e.orphans.ReplacedBy(pod)) > 0)
}
