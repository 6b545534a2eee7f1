// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// allocation holds the resources that the node admitted for a pod, by container name and under podLevelKey.
type allocation map[string]v1.ResourceRequirements

// podLevelKey is the allocation key of pod-level resources. It is not a valid container name.
const podLevelKey = ""

// containers visits every resizable (non-ephemeral) container.
func containers(pod *v1.Pod, visit func(*v1.Container)) {
	for kind, c := range podrules.Containers(pod) {
		if kind != podrules.EphemeralContainer {
			visit(c)
		}
	}
}

func allocationOf(pod *v1.Pod) allocation {
	out := allocation{}
	containers(pod, func(c *v1.Container) { out[c.Name] = c.Resources })
	if pod.Spec.Resources != nil {
		out[podLevelKey] = *pod.Spec.Resources
	}
	return out
}

// effective returns the container's resources, with missing limits inherited from the pod level as at container creation.
func effective(pod *v1.Pod, c *v1.Container) v1.ResourceRequirements {
	if !resource.IsPodLevelLimitsSet(pod) {
		return c.Resources
	}
	out := *c.Resources.DeepCopy()
	for _, name := range []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory} {
		own, podLimit := out.Limits[name], pod.Spec.Resources.Limits[name]
		if !own.IsZero() || podLimit.IsZero() {
			continue
		}
		if out.Limits == nil {
			out.Limits = v1.ResourceList{}
		}
		out.Limits[name] = podLimit
	}
	return out
}

// recovered returns the allocation of a previous node process. It equals the spec if that process observed the current
// generation and did not set PodResizePending; otherwise it comes from the status.
func recovered(pod *v1.Pod) allocation {
	out := allocationOf(pod)
	if conditionOf(pod, v1.PodResizePending) == nil && pod.Status.ObservedGeneration >= pod.Generation {
		return out
	}
	for _, statuses := range [][]v1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			st := &statuses[i]
			r, known := out[st.Name]
			if !known || st.Resources == nil {
				continue
			}
			limits := st.Resources.Limits
			if resource.IsPodLevelLimitsSet(pod) { // ignore the limits that the container inherited from the pod
				limits = only(limits, r.Limits)
			}
			r.Requests, r.Limits = replaced(r.Requests, st.AllocatedResources), replaced(r.Limits, limits)
			out[st.Name] = r
		}
	}
	if r, known := out[podLevelKey]; known && pod.Status.Resources != nil {
		r.Requests = replaced(r.Requests, withoutOverhead(only(pod.Status.AllocatedResources, r.Requests), pod.Spec.Overhead))
		r.Limits = replaced(r.Limits, only(pod.Status.Resources.Limits, r.Limits))
		out[podLevelKey] = r
	}
	return out
}

// only returns the entries of list whose resource names are in names.
func only(list, names v1.ResourceList) v1.ResourceList {
	out := v1.ResourceList{}
	for name, q := range list {
		if _, ok := names[name]; ok {
			out[name] = q
		}
	}
	return out
}

// replaced returns a copy of list with the CPU and memory entries of from.
func replaced(list, from v1.ResourceList) v1.ResourceList {
	out := list.DeepCopy()
	for _, name := range []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory} {
		q, ok := from[name]
		switch {
		case ok && out == nil:
			out = v1.ResourceList{name: q}
		case ok:
			out[name] = q
		default:
			delete(out, name)
		}
	}
	return out
}

// apply returns the pod with the allocated CPU and memory in its spec. It copies the pod only if they differ from the spec.
func (a allocation) apply(pod *v1.Pod) *v1.Pod {
	if !a.differs(pod) {
		return pod
	}
	out := pod.DeepCopy()
	containers(out, func(c *v1.Container) {
		if r, ok := a[c.Name]; ok && amountsOf(r) != amountsOf(c.Resources) {
			c.Resources.Requests = replaced(c.Resources.Requests, r.Requests)
			c.Resources.Limits = replaced(c.Resources.Limits, r.Limits)
		}
	})
	if r := a[podLevelKey]; out.Spec.Resources != nil && amountsOf(r) != amountsOf(*out.Spec.Resources) {
		out.Spec.Resources.Requests = replaced(out.Spec.Resources.Requests, r.Requests)
		out.Spec.Resources.Limits = replaced(out.Spec.Resources.Limits, r.Limits)
	}
	return out
}

// differs reports whether the pod's desired CPU or memory differs from the allocation.
func (a allocation) differs(pod *v1.Pod) bool {
	found := pod.Spec.Resources != nil && amountsOf(a[podLevelKey]) != amountsOf(*pod.Spec.Resources)
	containers(pod, func(c *v1.Container) {
		if r, ok := a[c.Name]; ok && amountsOf(r) != amountsOf(c.Resources) {
			found = true
		}
	})
	return found
}

// increases reports whether the desired pod requests more CPU or memory than the allocated pod.
func increases(desired, allocated *v1.Pod) bool {
	want, have := resource.PodRequests(desired, resource.PodResourcesOptions{}), resource.PodRequests(allocated, resource.PodResourcesOptions{})
	return want.Cpu().Cmp(*have.Cpu()) > 0 || want.Memory().Cmp(*have.Memory()) > 0
}
