// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
)

const (
	// stallTime is how long a consolidation may be unable to evict its next pod, and how long a pod may outlast its grace period.
	stallTime = time.Minute
	// replaceTime is how long an evicted pod's replacement may take to become Ready. It equals a Deployment's default progress deadline.
	replaceTime     = 10 * time.Minute
	maxAwaitedGrace = time.Hour
	// endpointTime is how long Service proxies get to learn of a replacement pod before the next pod is evicted.
	endpointTime = 4 * time.Second

	// If an evicted pod was not replaced properly, replicaBackoff delays the eviction of its controller's pods on every machine.
	replicaBackoff, maxReplicaBackoff = 30 * time.Minute, 24 * time.Hour
)

func (m *poolMachine) consolidating() bool {
	return m.Phase == state.Draining && !m.Move.Started.IsZero() && m.Move.Ended.IsZero()
}

// emptied reports whether a consolidation is complete: the machine has no workload, and the last replacement is available.
func (m *poolMachine) emptied() bool {
	return m.consolidating() && !m.view.busy() && m.Move.Evicted.UID == ""
}

// abortConsolidation fails a machine's consolidation, and reports why.
func abortConsolidation(p *Plan, m *poolMachine, now time.Time, why string) {
	m.FailConsolidation(now)
	p.notify(v1.EventTypeWarning, "ConsolidationFailed", "Machine %s is kept, because %s", m.name, why)
}

// evictedPod returns the pod that the machine's consolidation has last evicted, if it still exists.
func (m *poolMachine) evictedPod() *v1.Pod {
	uid := m.Move.Evicted.UID
	if i := slices.IndexFunc(m.view.Pods, func(pod *v1.Pod) bool { return uid != "" && pod.UID == uid }); i >= 0 {
		return m.view.Pods[i]
	}
	return nil
}

// reschedulablePods returns the pods that must get another node before their machine is deleted.
func reschedulablePods(view Member) []*v1.Pod {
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
