// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// substitute reports whether the node does the pod's job itself, and if so, publishes that status or completes the pod's deletion. It
// needs no call to the host, so that a disconnected host does not hold up the rollout of a DaemonSet.
func (a *admitter) substitute(pod *v1.Pod) bool {
	r := a.substitution(pod)
	if r == nil {
		return false
	}
	if !a.pods.Rejected(pod.UID) && !podrules.Substituted(&pod.Status) && pod.DeletionTimestamp == nil {
		a.recorder.Event(pod, v1.EventTypeNormal, r.Reason, r.Message)
	}
	a.pods.MarkRejected(pod.UID)
	a.status.Substitute(pod, r.Reason, r.Message)
	if pod.DeletionTimestamp != nil {
		a.status.Finish(pod)
	}
	return true
}

// substitution returns the reason and the message of a pod that is to be substituted, and nil for any other pod.
func (a *admitter) substitution(pod *v1.Pod) *admission.Rejection {
	if len(a.first) == 0 || a.admittedEarlier(pod) {
		return nil
	}
	r := a.first.Admit(pod, a.facts())
	switch {
	case r == nil:
		return nil
	case r.Substituted:
		return r
	case r.Undecided && podrules.Substituted(&pod.Status):
		return &admission.Rejection{Reason: pod.Status.Reason, Message: pod.Status.Message}
	}
	return nil
}

// substituted reports whether this process reports the pod as substituted.
func (a *admitter) substituted(uid types.UID) bool {
	return a.pods.Rejected(uid) && a.status.Phase(uid) == v1.PodRunning
}

// substituteEarly handles the substituted pods before the first relist, which never happens while the host is unreachable.
func (e *Engine) substituteEarly(added []types.UID) {
	for _, uid := range added {
		if pod, ok := e.pods.Get(uid); ok && e.admitter.substitute(pod) {
			e.status.Observe(pod)
		}
	}
}

// reviewSubstitutions repeats the admission of the substituted pods to which the reason no longer applies.
func (e *Engine) reviewSubstitutions(desired sets.Set[types.UID]) {
	for uid := range desired {
		pod, ok := e.pods.Get(uid)
		if ok && e.admitter.substituted(uid) && !e.admitter.substitute(pod) {
			e.status.EndSubstitution(pod)
			e.pods.Delete(uid)
			e.handlePodAdded(pod)
		}
	}
}

// ensureSubstitutedDirs starts to create the missing directories of the substituted pods. Their status does not wait for that.
func (e *Engine) ensureSubstitutedDirs(ctx context.Context, wg *sync.WaitGroup) {
	for _, pod := range e.Pods() {
		if e.admitter.substituted(pod.UID) {
			e.substitutedDirs.ensure(ctx, wg, pod)
		}
	}
}
