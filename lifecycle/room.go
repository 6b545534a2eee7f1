// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// awaitsRoom reports whether this version of a pod is trimmed until there is room for it. It must never reach a worker.
func (v *podView) awaitsRoom(pod *v1.Pod) bool {
	return admission.AwaitsRoom(pod) && !v.workers.Known(pod.UID)
}

// deferTrimmed defers a pod that awaits room, or finishes one that will never start.
func (a *admitter) deferTrimmed(pod *v1.Pod) {
	if a.inRuntime(pod.UID) || pod.DeletionTimestamp == nil && !podrules.Terminal(pod.Status.Phase) {
		a.pods.MarkDeferred(pod.UID)
		return
	}
	a.pods.MarkRejected(pod.UID)
	a.status.Finish(pod)
}

// recallTrimmed removes the reason from the status of the trimmed pods that have room. The source then delivers them whole, and their
// admission is repeated. A pod in the runtime needs no room: an earlier process has admitted it, and exited before it could report that.
func (a *admitter) recallTrimmed() {
	var waiting []*v1.Pod
	for _, pod := range a.pods.List(admission.AwaitsRoom) {
		switch {
		case !a.awaitsRoom(pod) || a.pods.Rejected(pod.UID):
		case a.inRuntime(pod.UID):
			a.status.EndHold(pod)
		default:
			waiting = append(waiting, pod)
		}
	}
	if len(waiting) == 0 {
		return
	}
	for _, pod := range admission.WithRoom(waiting, a.afterPreemptions(a.allocated())) {
		a.status.EndHold(pod)
	}
}
