// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
)

// maxEndedPods exceeds the number of pods that end in a pool between two steps.
const maxEndedPods = 1000

// endedPods remembers the last pods with claims that have ended, because a short pod can write to a local volume between two steps.
type endedPods struct {
	mu   sync.Mutex
	pods []*v1.Pod
}

func (e *endedPods) add(pod *v1.Pod) {
	if !slices.ContainsFunc(pod.Spec.Volumes, func(v v1.Volume) bool { return v.PersistentVolumeClaim != nil }) {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.pods) == maxEndedPods {
		e.pods = e.pods[1:]
	}
	e.pods = append(e.pods, pod)
}

// on returns the pods of node, which may be nil, but not those of an earlier Node with its name.
func (e *endedPods) on(node *v1.Node) (pods []*v1.Pod) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, pod := range e.pods {
		if node != nil && pod.Spec.NodeName == node.Name && !scheduledAt(pod).Before(node.CreationTimestamp.Time) {
			pods = append(pods, pod)
		}
	}
	return pods
}
