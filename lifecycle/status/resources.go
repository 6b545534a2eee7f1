// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"maps"

	v1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// setResources sets a container's allocated resources and, while it runs, its actual ones. During a pending resize it is also
// called for containers without an instance, because a restarted node process can then recover the allocation only from the status.
func (g *generator) setResources(c *v1.Container, instance *cri.ContainerStatus, st *v1.ContainerStatus) {
	st.AllocatedResources = maps.Clone(c.Resources.Requests)
	st.Resources = c.Resources.DeepCopy()
	if instance == nil || instance.State != cri.ContainerRunning {
		return
	}
	requested := c.Resources
	if actuated, ok := g.in.Actuated(instance); ok {
		requested = withActuated(c.Resources, actuated)
	}
	inEffect := instance.Resources.In(requested)
	if c.Resources.Limits == nil { // any limits in effect are inherited from the pod level
		inEffect.Limits = nil
	}
	if c.Resources.Requests == nil {
		inEffect.Requests = nil
	}
	st.Resources = &inEffect
}

// setPodResources sets the pod's allocated resources and, if the spec has pod-level resources, its actual ones.
func (g *generator) setPodResources(status *v1.PodStatus) {
	pod := g.in.Pod
	if allocated := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}); len(allocated) > 0 {
		status.AllocatedResources = allocated
	}
	if !resourcehelper.IsPodLevelResourcesSet(pod) {
		return
	}
	inEffect := *pod.Spec.Resources.DeepCopy()
	if g.in.ActuatedPodResources != nil {
		inEffect = withActuated(*pod.Spec.Resources, *g.in.ActuatedPodResources)
	}
	view := *pod
	view.Spec.Resources = &inEffect
	inEffect.Requests = resourcehelper.PodRequests(&view, resourcehelper.PodResourcesOptions{})
	status.Resources = &inEffect
}

// withActuated returns a copy of the allocated resources with the actuated CPU and memory.
func withActuated(allocated, actuated v1.ResourceRequirements) v1.ResourceRequirements {
	out := *allocated.DeepCopy()
	out.Requests, out.Limits = replaced(out.Requests, actuated.Requests), replaced(out.Limits, actuated.Limits)
	return out
}

// replaced sets CPU and memory in list to the values in from. Equal quantities keep their original notation.
func replaced(list, from v1.ResourceList) v1.ResourceList {
	for _, name := range []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory} {
		was, had := list[name]
		switch q, ok := from[name]; {
		case !ok:
			delete(list, name)
		case had && was.Cmp(q) == 0:
		case list == nil:
			list = v1.ResourceList{name: q}
		default:
			list[name] = q
		}
	}
	return list
}
