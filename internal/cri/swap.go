// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"math/big"

	v1 "k8s.io/api/core/v1"
)

// Swap describes a node's swap capacity and swap behavior.
type Swap struct {
	// Bytes is the swap capacity. Control is true if cgroups can limit swap usage.
	Bytes   uint64
	Control bool
	// Limited selects the kubelet's LimitedSwap, where Burstable containers get a share of swap. False selects NoSwap.
	Limited bool
}

// AnnotationSource is the kubelet's annotation for a pod's source: api, file or http.
const AnnotationSource = "kubernetes.io/config.source"

// criticalSystemPriority is the lowest priority of a critical pod.
const criticalSystemPriority = 2_000_000_000

// UsesSwap reports whether the container may use swap on a cgroup v2 node: its pod must be Burstable and not critical, and its
// memory request must differ from its limit.
func (s Swap) UsesSwap(pod *v1.Pod, c *v1.Container) bool {
	request, limit := c.Resources.Requests.Memory(), c.Resources.Limits.Memory()
	return s.Limited && s.Control && pod.Status.QOSClass == v1.PodQOSBurstable && !Critical(pod) && request.Cmp(*limit) != 0
}

// Static reports whether the pod is a static pod. Pod sources ensure that a pod from the API cannot claim to be one.
func Static(pod *v1.Pod) bool {
	source, ok := pod.Annotations[AnnotationSource]
	return ok && source != "api"
}

// Critical reports whether the pod is static or has a system-critical priority. Critical pods use no swap and are never evicted.
func Critical(pod *v1.Pod) bool {
	return Static(pod) || pod.Spec.Priority != nil && *pod.Spec.Priority >= criticalSystemPriority
}

// swapLimit returns the container's swap limit in bytes, proportional to its memory request's share of node memory.
func swapLimit(in ContainerInput) int64 {
	request := in.Container.Resources.Requests.Memory().Value()
	if in.NodeMemoryBytes == 0 || request < 0 || uint64(request) > in.NodeMemoryBytes || !in.Swap.UsesSwap(in.Pod, in.Container) {
		return 0
	}
	part := new(big.Int).Mul(big.NewInt(request), new(big.Int).SetUint64(in.Swap.Bytes))
	return part.Div(part, new(big.Int).SetUint64(in.NodeMemoryBytes)).Int64()
}
