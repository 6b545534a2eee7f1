// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// preempted is the kubelet's outcome for a pod that makes room for a critical one.
var preempted = &status.Failure{
	Reason: "Preempting", Message: "Preempted in order to admit critical pod",
	Disruption: "Pod was preempted by Kubelet to accommodate a critical pod.",
}

// admit runs admission for a stored pod and reports whether it may start now. Otherwise the pod is rejected, or deferred until
// housekeeping calls admitDeferred. A NodeAffinity rejection is deferred unless final is set, because the cached Node may be older
// than the pod.
//
// A pod that this or an earlier node process admitted is never rejected later. Such a pod has a start time in its status or, if the
// process exited before writing it, may have sandboxes or containers.
func (e *Engine) admit(pod *v1.Pod, final bool) bool {
	if pod.DeletionTimestamp != nil || pod.Status.StartTime != nil || podrules.Terminal(pod.Status.Phase) || e.inRuntime(pod.UID) {
		return true
	}
	facts := e.admissionFacts()
	facts.ActivePods = e.afterPreemptions(e.allocatedPods())
	preemption, rejection := e.admitHandlers.AdmitOrPreempt(pod, facts)
	switch {
	case preemption != nil:
		e.preempt(pod, preemption)
	case rejection == nil:
		return true
	case rejection.Undecided, rejection.Reason == admission.ReasonNodeAffinity && !final:
		e.pods.MarkDeferred(pod.UID)
	default:
		e.reject(pod, rejection)
	}
	return false
}

func (e *Engine) inRuntime(uid types.UID) bool {
	pods, _, _ := e.pleg.Observation()
	return slices.ContainsFunc(pods, func(p pleg.PodRecord) bool { return p.UID == uid })
}

// admitDeferred reports whether a pod without a worker may start. If its admission was deferred, it is repeated once the pods that
// it preempted have stopped.
func (e *Engine) admitDeferred(pod *v1.Pod) bool {
	if slices.ContainsFunc(e.preemptions[pod.UID], e.stopping) {
		return false
	}
	delete(e.preemptions, pod.UID)
	return !e.pods.TakeDeferred(pod.UID) || e.admit(pod, true)
}

func (e *Engine) stopping(uid types.UID) bool {
	return e.workers.Known(uid) && e.workers.CouldHaveRunningContainers(uid)
}

// preempt terminates the victims with their own grace periods, and defers the critical pod.
func (e *Engine) preempt(pod *v1.Pod, p *admission.Preemption) {
	e.pods.MarkDeferred(pod.UID)
	for _, victim := range p.Victims {
		e.preemptions[pod.UID] = append(e.preemptions[pod.UID], victim.UID)
		if !e.workers.Known(victim.UID) { // a critical pod of lower priority that waits for its own victims
			e.preemptions[pod.UID] = append(e.preemptions[pod.UID], e.preemptions[victim.UID]...)
			delete(e.preemptions, victim.UID)
			e.reject(victim, &admission.Rejection{Reason: preempted.Reason, Message: preempted.Message})
		} else if e.killPod(victim, preempted, podrules.GracePeriod(victim, podrules.Seconds(v1.DefaultTerminationGracePeriodSeconds))) {
			e.warn(victim, preempted.Reason, preempted.Message)
			e.metrics.preemptions.WithLabelValues(string(p.Resource)).Inc()
		}
	}
}

// afterPreemptions replaces the victims among the active pods with the critical pods that wait for them. No other pod can then take
// the freed resources, and no pod is preempted for resources that are already being freed.
func (e *Engine) afterPreemptions(active []*v1.Pod) []*v1.Pod {
	for uid, victims := range e.preemptions {
		if pod, ok := e.pods.Get(uid); ok && pod.DeletionTimestamp == nil {
			active = append(slices.DeleteFunc(active, func(p *v1.Pod) bool { return slices.Contains(victims, p.UID) }), pod)
		}
	}
	return active
}

// reject fails a pod. If a field of the pod is the cause and the pod has a controller, it stays Pending instead: the controller would
// replace a failed pod immediately with one that has the same field.
func (e *Engine) reject(pod *v1.Pod, r *admission.Rejection) {
	e.pods.MarkRejected(pod.UID)
	e.metrics.rejections.WithLabelValues(r.Reason).Inc()
	e.warn(pod, r.Reason, r.Message)
	if r.Field != "" && metav1.GetControllerOfNoCopy(pod) != nil && !podrules.Static(pod) {
		e.status.Hold(pod, r.Reason, r.Message)
		return
	}
	e.status.Reject(pod, r.Reason, r.Message)
}

// held reports whether reject left the pod Pending.
func (e *Engine) held(uid types.UID) bool {
	return e.pods.Rejected(uid) && e.status.Phase(uid) == v1.PodPending
}
