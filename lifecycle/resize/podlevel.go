// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func podLevelOf(pod *v1.Pod) amounts {
	if pod.Spec.Resources == nil {
		return amounts{}
	}
	return amountsOf(*pod.Spec.Resources)
}

// actuatedPodLevel returns the actuated pod-level resources from the first source that has them: this process, the API status,
// or the allocation (which every pod cgroup is created with).
func (s *state) actuatedPodLevel(pod *v1.Pod) amounts {
	if s.podActuated == nil {
		a := podLevelOf(pod)
		if reported := pod.Status.Resources; reported != nil && pod.Spec.Resources != nil {
			a = amountsOf(v1.ResourceRequirements{
				Requests: withoutOverhead(only(reported.Requests, pod.Spec.Resources.Requests), pod.Spec.Overhead),
				Limits:   only(reported.Limits, pod.Spec.Resources.Limits),
			})
		}
		s.podActuated = &a
	}
	return *s.podActuated
}

// withoutOverhead subtracts the pod overhead, which the API status includes, from a copy of list.
func withoutOverhead(list, overhead v1.ResourceList) v1.ResourceList {
	out := list.DeepCopy()
	for name, q := range out {
		q.Sub(overhead[name])
		out[name] = q
	}
	return out
}

// Settled records that the pod cgroup has the allocated resources in pod. It returns false if that was already recorded.
func (m *Manager) Settled(pod *v1.Pod) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil || s.recovered {
		return false
	}
	want := podLevelOf(pod)
	changed := s.actuatedPodLevel(pod) != want
	s.podActuated = &want
	return changed
}

// ActuatedPodResources returns the actuated pod-level resources. ok is false if the Manager does not track the pod.
func (m *Manager) ActuatedPodResources(pod *v1.Pod) (r v1.ResourceRequirements, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil {
		return v1.ResourceRequirements{}, false
	}
	return s.actuatedPodLevel(pod).requirements(), true
}

// checkPodMemoryUsage rejects a decrease of the pod-level memory limit below the total usage of the pod's containers.
func (m *Manager) checkPodMemoryUsage(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) error {
	limit := podLevelOf(pod).memoryLimit
	m.mu.Lock()
	s := m.pods[pod.UID]
	shrinks := false
	if s != nil && !s.recovered && limit > 0 {
		has := s.actuatedPodLevel(pod).memoryLimit
		shrinks = has == 0 || has > limit
	}
	m.mu.Unlock()
	if !shrinks {
		return nil
	}
	var used uint64
	for i := range status.Containers {
		instance := &status.Containers[i]
		if instance.State != cri.ContainerRunning {
			continue
		}
		stats, err := m.runtime.ContainerStats(ctx, instance.ID)
		switch {
		case errdefs.IsNotFound(err): // the container is gone
		case err != nil:
			return fmt.Errorf("getting stats of container %q: %w", instance.Name, err)
		default:
			used += stats.GetMemory().GetUsageBytes().GetValue()
		}
	}
	if used >= uint64(limit) { //nolint:gosec // limit is positive if it shrinks.
		return fmt.Errorf("attempting to set pod memory limit (%d) below current usage (%d)", limit, used)
	}
	return nil
}
