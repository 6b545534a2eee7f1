// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// preempted is the kubelet's outcome for a pod that makes room for a critical one.
var preempted = &status.Failure{
	Reason: "Preempting", Message: "Preempted in order to admit critical pod",
	Disruption: "Pod was preempted by Kubelet to accommodate a critical pod.",
}

// admitter admits, defers or rejects new pods, and preempts pods for critical ones. Only the sync loop uses it.
type admitter struct {
	*podView
	// handlers run in order for every new pod. The first rejection wins.
	handlers admission.Handlers
	// first is Options.Admit.
	first    admission.Handlers
	facts    func() admission.Facts
	status   *status.Manager
	killer   *podKiller
	recorder eventRecorder
	metrics  *metrics

	// preemptions holds the victims that each critical pod waits for.
	preemptions map[types.UID][]types.UID
}

// admit runs admission for a stored pod and reports whether it may start now. Otherwise the pod is rejected, or deferred until
// housekeeping calls admitDeferred. A NodeAffinity rejection is deferred unless final is set, because the cached Node may be older
// than the pod.
func (a *admitter) admit(pod *v1.Pod, final bool) bool {
	switch {
	case a.awaitsRoom(pod):
		a.deferTrimmed(pod)
		return false
	case a.substitute(pod):
		return false
	case pod.DeletionTimestamp != nil, a.admittedEarlier(pod):
		return true
	case podrules.Substituted(&pod.Status): // a worker would take its containers for ones that have run and vanished
		a.status.EndSubstitution(pod)
		a.pods.MarkDeferred(pod.UID)
		return false
	}
	facts := a.facts()
	facts.ActivePods = a.afterPreemptions(a.allocated())
	preemption, rejection := a.handlers.AdmitOrPreempt(pod, facts)
	switch {
	case preemption != nil:
		a.preempt(pod, preemption)
	case rejection == nil:
		return true
	case rejection.Substituted: // the check has decided since substitute called it
		a.pods.MarkDeferred(pod.UID)
	case rejection.Waits:
		a.wait(pod, rejection)
	case rejection.Undecided, rejection.Reason == admission.ReasonNodeAffinity && !final:
		a.pods.MarkDeferred(pod.UID)
	default:
		a.reject(pod, rejection)
	}
	return false
}

// admittedEarlier reports whether this or an earlier node process has admitted a pod, which is then never rejected. Such a pod has a
// start time in its status or, if the process exited before writing it, may have sandboxes or containers.
func (a *admitter) admittedEarlier(pod *v1.Pod) bool {
	return pod.Status.StartTime != nil || podrules.Terminal(pod.Status.Phase) || a.inRuntime(pod.UID)
}

// admitDeferred reports whether a pod without a worker may start. If its admission was deferred, it is repeated once the pods that
// it preempted have stopped.
func (a *admitter) admitDeferred(pod *v1.Pod) bool {
	if slices.ContainsFunc(a.preemptions[pod.UID], a.stopping) {
		return false
	}
	delete(a.preemptions, pod.UID)
	return !a.pods.TakeDeferred(pod.UID) || a.admit(pod, true)
}

// preempt terminates the victims with their own grace periods, and defers the critical pod.
func (a *admitter) preempt(pod *v1.Pod, p *admission.Preemption) {
	a.pods.MarkDeferred(pod.UID)
	for _, victim := range p.Victims {
		a.preemptions[pod.UID] = append(a.preemptions[pod.UID], victim.UID)
		if !a.workers.Known(victim.UID) { // a critical pod of lower priority that waits for its own victims
			a.preemptions[pod.UID] = append(a.preemptions[pod.UID], a.preemptions[victim.UID]...)
			delete(a.preemptions, victim.UID)
			a.reject(victim, &admission.Rejection{Reason: preempted.Reason, Message: preempted.Message})
		} else if a.killer.kill(victim, preempted, podrules.GracePeriod(victim, podrules.Seconds(v1.DefaultTerminationGracePeriodSeconds))) {
			a.recorder.warn(victim, preempted.Reason, preempted.Message)
			a.metrics.preemptions.WithLabelValues(string(p.Resource)).Inc()
		}
	}
}

// afterPreemptions replaces the victims among the active pods with the critical pods that wait for them. No other pod can then take
// the freed resources, and no pod is preempted for resources that are already being freed.
func (a *admitter) afterPreemptions(active []*v1.Pod) []*v1.Pod {
	for uid, victims := range a.preemptions {
		if pod, ok := a.pods.Get(uid); ok && pod.DeletionTimestamp == nil {
			active = append(slices.DeleteFunc(active, func(p *v1.Pod) bool { return slices.Contains(victims, p.UID) }), pod)
		}
	}
	return active
}

// reject fails a pod. If a field of the pod is the cause and the pod has a controller, it stays Pending instead: the controller would
// replace a failed pod immediately with one that has the same field.
func (a *admitter) reject(pod *v1.Pod, r *admission.Rejection) {
	a.pods.MarkRejected(pod.UID)
	a.metrics.rejections.WithLabelValues(r.Reason).Inc()
	a.recorder.warn(pod, r.Reason, r.Message)
	if r.Field != "" && metav1.GetControllerOfNoCopy(pod) != nil && !cri.Static(pod) {
		a.status.Hold(pod, r.Reason, r.Message)
		return
	}
	a.status.Reject(pod, status.Failure{Reason: r.Reason, Message: r.Message, Disruption: r.Disruption})
}

// wait defers a pod, and reports the reason unless its status has it already.
func (a *admitter) wait(pod *v1.Pod, r *admission.Rejection) {
	a.pods.MarkDeferred(pod.UID)
	if current, _ := a.status.Get(pod.UID); current.Reason != r.Reason {
		a.recorder.warn(pod, r.Reason, r.Message)
		a.status.Hold(pod, r.Reason, r.Message)
	}
}

// correctable reports whether reject left the pod Pending, and an update may still admit it. A rejection for size is final, because the
// pod loses its spec when that status returns from the API server.
func (a *admitter) correctable(uid types.UID) bool {
	current, _ := a.status.Get(uid)
	return a.pods.Rejected(uid) && current.Phase == v1.PodPending && current.Reason != admission.ReasonTooLarge
}

// forget drops the preemptions that a removed pod waited for.
func (a *admitter) forget(uid types.UID) { delete(a.preemptions, uid) }
