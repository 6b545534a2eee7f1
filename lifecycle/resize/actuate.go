// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"context"
	"errors"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Runtime updates running containers. Both methods apply their own timeout, are idempotent, and return
// github.com/containerd/errdefs error classes.
type Runtime interface {
	// UpdateContainerResources applies the non-zero fields of resources.
	UpdateContainerResources(ctx context.Context, id string, resources *runtimeapi.LinuxContainerResources) error
	// ContainerStats returns the resource usage of a container.
	ContainerStats(ctx context.Context, id string) (*runtimeapi.ContainerStats, error)
}

// change is a pending update of one resource of one container.
type change struct {
	container *v1.Container
	instance  *cri.ContainerStatus
	resource  v1.ResourceName
	want      amounts
	grows     bool
}

// Restarts reports whether the running container's resizePolicy requires a restart to actuate the allocated resources in pod.
func (m *Manager) Restarts(pod *v1.Pod, c *v1.Container, instance *cri.ContainerStatus) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil || s.recovered || instance.State != cri.ContainerRunning {
		return false
	}
	return restarts(pod, c, s.actual(pod, c, instance))
}

func restarts(pod *v1.Pod, c *v1.Container, have amounts) bool {
	want := amountsOf(effective(pod, c))
	for _, p := range c.ResizePolicy {
		if p.RestartPolicy == v1.RestartContainer && have.differ(want, p.ResourceName) {
			return true
		}
	}
	return false
}

// Apply actuates all changes that need no restart: memory before CPU, and decreases before increases. It stops at the first
// failure and reports it in a condition and an event. The next call resumes with the remaining changes.
func (m *Manager) Apply(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) (acted bool, err error) {
	changes := m.changes(pod, status)
	if err = m.checkPodMemoryUsage(ctx, pod, status); err == nil {
		err = m.checkMemoryUsage(ctx, changes)
	}
	if err == nil {
		for _, c := range changes {
			if err = m.update(ctx, pod, c); err != nil {
				break
			}
			acted = true
		}
	}
	if err != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		m.Failed(pod, err)
	}
	return acted, err
}

func (m *Manager) changes(pod *v1.Pod, status *cri.PodStatus) []change {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil || s.recovered {
		return nil
	}
	var out []change
	for _, name := range []v1.ResourceName{v1.ResourceMemory, v1.ResourceCPU} {
		var grow []change
		running(pod, status, func(c *v1.Container, instance *cri.ContainerStatus) {
			have, want := s.actual(pod, c, instance), amountsOf(effective(pod, c))
			if !have.differ(want, name) || restarts(pod, c, have) {
				return
			}
			next := change{container: c, instance: instance, resource: name, want: want, grows: have.grows(want, name)}
			if next.grows {
				grow = append(grow, next)
			} else {
				out = append(out, next)
			}
		})
		out = append(out, grow...)
	}
	return out
}

// checkMemoryUsage rejects the changes if one sets a memory limit below the container's usage, which would cause an OOM kill.
func (m *Manager) checkMemoryUsage(ctx context.Context, changes []change) error {
	var errs []error
	for _, c := range changes {
		limit := c.want.memoryLimit
		if c.resource != v1.ResourceMemory || c.grows || limit == 0 {
			continue
		}
		stats, err := m.runtime.ContainerStats(ctx, c.instance.ID)
		if errdefs.IsNotFound(err) {
			continue // the container is gone
		}
		if err != nil {
			return fmt.Errorf("getting stats of container %q: %w", c.container.Name, err)
		}
		switch usage := stats.GetMemory().GetUsageBytes(); {
		case usage == nil:
			errs = append(errs, fmt.Errorf("missing container %q memory usage", c.container.Name))
		case usage.Value >= uint64(limit): //nolint:gosec // API validation rejects negative limits.
			errs = append(errs, belowUsage(c.container.Name, limit, usage.Value))
		}
	}
	if len(errs) > 0 {
		return fmt.Errorf("cannot decrease memory limits: %w", errors.Join(errs...))
	}
	return nil
}

// update sends one changed resource of a container to the runtime, with the last actuated value of the other resource.
func (m *Manager) update(ctx context.Context, pod *v1.Pod, c change) error {
	m.mu.Lock()
	s := m.pods[pod.UID]
	if s == nil {
		m.mu.Unlock()
		return nil
	}
	next := s.actual(pod, c.container, c.instance).with(c.want, c.resource)
	m.mu.Unlock()
	err := m.runtime.UpdateContainerResources(ctx, c.instance.ID, cri.UpdatedResources(next.requirements()))
	if errdefs.IsNotFound(err) {
		return nil // the container is gone; its replacement is created with the allocated resources
	}
	if err != nil {
		return fmt.Errorf("updating resources of container %q: %w", c.container.Name, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	s.actuated[c.instance.ID] = next
	return nil
}

// Failed reports an actuation error in the PodResizeInProgress condition and in an event.
func (m *Manager) Failed(pod *v1.Pod, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil {
		return
	}
	old, generation := s.progress, pod.Generation
	if old != nil {
		generation = old.ObservedGeneration
	}
	s.progress = newCondition(v1.PodResizeInProgress, old, v1.PodReasonError, err.Error(), generation, m.clock.Now())
	if !sameReason(old, s.progress) {
		m.recorder.Event(pod, v1.EventTypeWarning, eventError, message("Pod resize error", pod, generation, err.Error()))
	}
}

// Actuated returns the resources last sent to the runtime for a container. ok is false if they are unknown.
func (m *Manager) Actuated(pod *v1.Pod, id string) (r v1.ResourceRequirements, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil {
		return v1.ResourceRequirements{}, false
	}
	a, ok := s.actuated[id]
	return a.requirements(), ok
}
