// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// reasonUnexpected is the kubelet's rejection reason for a critical pod that preemption cannot make room for.
const reasonUnexpected = "UnexpectedAdmissionError"

// Preemption lists the pods that must stop before a critical pod fits.
type Preemption struct {
	Victims []*v1.Pod
	// Resource is the first resource that the node lacks.
	Resource v1.ResourceName
}

// AdmitOrPreempt is Admit, except that a critical pod which lacks only resources gets a Preemption instead of a rejection.
func (h Handlers) AdmitOrPreempt(pod *v1.Pod, facts Facts) (*Preemption, *Rejection) {
	rejection := h.Admit(pod, facts)
	if rejection == nil || !strings.HasPrefix(rejection.Reason, reasonOutOf) || !cri.Critical(pod) {
		return nil, rejection
	}
	active := others(pod, facts)
	lacking := shortages(pod, active, facts)
	if len(lacking) == 0 {
		return nil, rejection
	}
	needed := needs{}
	for _, s := range lacking {
		needed[s.name] = s.requested - (s.capacity - s.used)
	}
	victims, unmet := selectVictims(slices.DeleteFunc(active, func(other *v1.Pod) bool { return !preemptable(pod, other) }), needed)
	if len(unmet) > 0 {
		var list strings.Builder
		for _, s := range lacking {
			if n := unmet[s.name]; n > 0 {
				fmt.Fprintf(&list, "(res: %s, q: %d), ", s.name, n)
			}
		}
		return nil, &Rejection{Reason: reasonUnexpected, Message: "Unexpected error while attempting to recover from admission failure: " +
			"preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [" + list.String() + "]"}
	}
	facts.ActivePods = slices.DeleteFunc(others(pod, facts), func(other *v1.Pod) bool { return slices.Contains(victims, other) })
	if rejection := h.Admit(pod, facts); rejection != nil {
		return nil, rejection
	}
	return &Preemption{Victims: victims, Resource: lacking[0].name}, nil
}

// preemptable reports whether a critical pod may preempt another pod.
func preemptable(critical, other *v1.Pod) bool {
	return !cri.Critical(other) || critical.Spec.Priority != nil && other.Spec.Priority != nil && *critical.Spec.Priority > *other.Spec.Priority
}

// needs holds the positive amounts that are still to be freed, by resource.
type needs map[v1.ResourceName]int64

// after returns what remains to be freed when the pods have stopped.
func (n needs) after(pods ...*v1.Pod) needs {
	out := needs{}
	for name, left := range n {
		for _, pod := range pods {
			left -= requested(pod, name)
		}
		if left > 0 {
			out[name] = left
		}
	}
	return out
}

// distance measures how much of the needs remains after a pod has stopped. It is zero if the pod frees enough.
func (n needs) distance(pod *v1.Pod) (sum float64) {
	for name, left := range n.after(pod) {
		share := float64(left) / float64(n[name])
		sum += share * share
	}
	return sum
}

func requested(pod *v1.Pod, name v1.ResourceName) int64 {
	if name == v1.ResourcePods {
		return 1
	}
	return amount(name, nodeRequests(pod))
}

// selectVictims takes from each QoS class, best first, only what the worse classes cannot provide. Within a class it repeatedly takes
// the pod that comes closest to the need, and among equals the smallest. unmet is what remains if all candidates are not enough.
func selectVictims(candidates []*v1.Pod, needed needs) (victims []*v1.Pod, unmet needs) {
	if unmet = needed.after(candidates...); len(unmet) > 0 {
		return nil, unmet
	}
	for _, class := range []v1.PodQOSClass{v1.PodQOSGuaranteed, v1.PodQOSBurstable, v1.PodQOSBestEffort} {
		inClass := func(pod *v1.Pod) bool { return podrules.QOSClass(pod) == class }
		members := slices.DeleteFunc(slices.Clone(candidates), func(pod *v1.Pod) bool { return !inClass(pod) })
		candidates = slices.DeleteFunc(slices.Clone(candidates), inClass)
		for left := needed.after(candidates...).after(victims...); len(left) > 0; {
			best := slices.MinFunc(members, func(a, b *v1.Pod) int {
				return cmp.Or(
					cmp.Compare(left.distance(a), left.distance(b)),
					cmp.Compare(requested(a, v1.ResourceMemory), requested(b, v1.ResourceMemory)),
					cmp.Compare(requested(a, v1.ResourceCPU), requested(b, v1.ResourceCPU)), cmp.Compare(a.UID, b.UID),
				)
			})
			victims, left = append(victims, best), left.after(best)
			members = slices.DeleteFunc(members, func(pod *v1.Pod) bool { return pod == best })
		}
	}
	return victims, nil
}
