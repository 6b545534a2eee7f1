// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// shortage is a resource of which a pod requests more than the node has left.
type shortage struct {
	name                      v1.ResourceName
	requested, used, capacity int64
}

func (s shortage) rejection() *Rejection {
	return &Rejection{
		Reason:  reasonOutOf + string(s.name),
		Message: fmt.Sprintf("Node didn't have enough resource: %s, requested: %d, used: %d, capacity: %d", s.name, s.requested, s.used, s.capacity),
	}
}

// shortages returns what the node lacks to run a pod beside the others, in the kubelet's order.
func shortages(pod *v1.Pod, others []*v1.Pod, facts Facts) (out []shortage) {
	limit := int64(facts.MaxPods)
	if limit == 0 && facts.Node != nil {
		limit = facts.Node.Status.Allocatable.Pods().Value()
	}
	if count := int64(len(others)); limit != 0 && count >= limit {
		out = append(out, shortage{v1.ResourcePods, 1, count, max(limit, 0)})
	}
	if facts.Node == nil {
		return out
	}
	// Extended resources count against the capacity. A pod can arrive before the node has copied an administrator's resource to
	// allocatable, and a device plugin's allocatable is zero while it registers again. Allocation checks the devices' health.
	allocatable := podrules.ExtendedResources(facts.Node.Status.Capacity)
	for name, quantity := range facts.Node.Status.Allocatable {
		if _, copied := allocatable[name]; !copied {
			allocatable[name] = quantity
		}
	}
	return append(out, resourceShortages(pod, others, allocatable)...)
}

// resourceShortages compares the sum of all requests with allocatable. It skips resources that the Node does not report, except
// huge pages: the host's capacity may not be known yet, and an undeclared extended resource is managed outside the node.
func resourceShortages(pod *v1.Pod, others []*v1.Pod, allocatable v1.ResourceList) (out []shortage) {
	wanted := nodeRequests(pod)
	used := v1.ResourceList{}
	for _, other := range others {
		for name, q := range nodeRequests(other) {
			sum := used[name]
			sum.Add(q)
			used[name] = sum
		}
	}
	names := []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory, v1.ResourceEphemeralStorage}
	for _, a := range cri.HugePages(wanted) {
		names = append(names, cri.HugePageResource(a.Size))
	}
	for _, name := range append(names, slices.Sorted(maps.Keys(podrules.ExtendedResources(wanted)))...) {
		_, declared := allocatable[name]
		if _, isHugePages := cri.HugePageSize(name); !declared && !isHugePages {
			continue
		}
		if s := (shortage{name, amount(name, wanted), amount(name, used), amount(name, allocatable)}); s.requested > max(s.capacity-s.used, 0) {
			out = append(out, s)
		}
	}
	return out
}

// nodeRequests returns what a pod needs from the Node's resources, which excludes the extended resources that DRA serves.
func nodeRequests(pod *v1.Pod) v1.ResourceList {
	if pod.Status.ExtendedResourceClaimStatus != nil {
		pod = pod.DeepCopy()
		for _, c := range podrules.Containers(pod) {
			maps.DeleteFunc(c.Resources.Requests, func(name v1.ResourceName, _ apiresource.Quantity) bool {
				return podrules.ServedByDRA(pod, c.Name, name)
			})
		}
	}
	return resource.PodRequests(pod, resource.PodResourcesOptions{})
}

// amount returns a quantity in the kubelet's unit: millicores for CPU, whole units otherwise.
func amount(name v1.ResourceName, list v1.ResourceList) int64 {
	q := list[name]
	if name == v1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}
