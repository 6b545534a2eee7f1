// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// stallTime is how long a consolidation may be unable to evict its next pod, and how long a pod may outlast its grace period.
	stallTime = time.Minute
	// replaceTime is how long an evicted pod's replacement may take to become Ready. It equals a Deployment's default progress deadline.
	replaceTime     = 10 * time.Minute
	maxAwaitedGrace = time.Hour
	// endpointTime is how long Service proxies get to learn of a replacement pod before the next pod is evicted.
	endpointTime = 4 * time.Second

	// After a failed consolidation, consolidationBackoff delays the next attempt on that machine. If an evicted pod was not replaced
	// properly, the longer replicaBackoff also delays the eviction of its controller's pods on every machine.
	consolidationBackoff, maxConsolidationBackoff = 5 * time.Minute, 2 * time.Hour
	replicaBackoff, maxReplicaBackoff             = 30 * time.Minute, 24 * time.Hour
)

// consolidation records the emptying of a busy machine, which is in the phase draining meanwhile. Its pods are evicted one by one, each
// when the replacement of the previous one is available, so that a Service keeps its other endpoints without a PodDisruptionBudget.
type consolidation struct {
	Started time.Time `json:"started"`
	// Progress is when the last eviction was decided, or its replacement became available.
	Progress time.Time `json:"progress"`
	// Evicted is the pod whose replacement is awaited.
	Evicted evicted `json:"evicted,omitzero"`
	// Ended is when the consolidation failed, or zero. The record is kept while the scheduler puts pods back on the node.
	Ended time.Time `json:"ended,omitzero"`
}

type evicted struct {
	Name  string    `json:"name"`
	UID   types.UID `json:"uid"`
	Group string    `json:"group"`
	// Before counts the replicas of the pod's controller before the eviction. Left counts those that remain on the machine after it.
	Before replicas `json:"before,omitzero"`
	Left   int      `json:"left,omitempty"`
	// Controlled is true if the pod's controller was in the informer cache at the eviction. If it is missing later, it has been deleted.
	Controlled bool `json:"controlled,omitempty"`
	// Deadline is when the replacement pod must be available. It includes the evicted pod's grace period, which a StatefulSet waits for.
	Deadline time.Time `json:"deadline"`
}

func (m *poolMachine) consolidating() bool {
	return m.Phase == draining && !m.Move.Started.IsZero() && m.Move.Ended.IsZero()
}

// emptied reports whether a consolidation is complete: the machine has no workload, and the last replacement is available.
func (m *poolMachine) emptied() bool {
	return m.consolidating() && !m.view.busy() && m.Move.Evicted.UID == ""
}

// abortConsolidation fails a machine's consolidation, and reports why.
func abortConsolidation(p *plan, m *poolMachine, now time.Time, why string) {
	m.failConsolidation(now)
	p.notify(v1.EventTypeWarning, "ConsolidationFailed", "Machine %s is kept, because %s", m.name, why)
}

// find returns the evicted pod if it still exists.
func (e evicted) find(view member) *v1.Pod {
	if i := slices.IndexFunc(view.pods, func(pod *v1.Pod) bool { return e.UID != "" && pod.UID == e.UID }); i >= 0 {
		return view.pods[i]
	}
	return nil
}

// reschedulablePods returns the pods that must get another node before their machine is deleted.
func reschedulablePods(view member) []*v1.Pod {
	return slices.DeleteFunc(slices.Clone(view.workloads), isTerminating)
}

func countGroup(pods []*v1.Pod, group string) (n int) {
	for _, pod := range pods {
		if pod.DeletionTimestamp == nil && groupOf(pod) == group {
			n++
		}
	}
	return n
}
