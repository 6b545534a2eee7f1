// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"slices"
	"strconv"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"
)

// Constants that convert CPU quantities to cgroup values, as in the kubelet: shares are clamped to the kernel's bounds, and the
// CFS quota is at least 1 ms per 100 ms period (cpuCFSQuotaPeriod).
const (
	// CPUPeriodMicros is the CFS quota period in microseconds.
	CPUPeriodMicros = 100_000
	// MinCPUShares is the kernel's minimum for CPU shares.
	MinCPUShares = 2

	sharesPerCPU     = 1024
	maxShares        = 262144
	minQuotaMicros   = 1000
	milliCPUsPerCPU  = 1000
	criticalPriority = "system-node-critical"
)

// The kubelet's oom_score_adj values by QoS class. The OOM killer picks higher scores first.
const (
	oomGuaranteed   = -997
	oomBestEffort   = 1000
	oomBurstableMin = 1000 + oomGuaranteed

	// maxNodeMemory keeps the OOM score arithmetic from overflowing int64.
	maxNodeMemory = 1 << 52
)

// containerResources returns a container's cgroup settings. Limits that the container omits default to the pod-level limits.
func containerResources(in ContainerInput) *runtimeapi.LinuxContainerResources {
	c := in.Container
	cpuLimit, memoryLimit := c.Resources.Limits.Cpu(), c.Resources.Limits.Memory()
	if resourcehelper.IsPodLevelResourcesSet(in.Pod) {
		if cpuLimit.IsZero() {
			cpuLimit = in.Pod.Spec.Resources.Limits.Cpu()
		}
		if memoryLimit.IsZero() {
			memoryLimit = in.Pod.Spec.Resources.Limits.Memory()
		}
	}
	cpuRequest := cpuLimit
	if _, ok := c.Resources.Requests[v1.ResourceCPU]; ok {
		cpuRequest = c.Resources.Requests.Cpu()
	}
	out := linuxResources(cpuRequest, cpuLimit, memoryLimit)
	out.OomScoreAdj = oomScoreAdj(in.Pod, c, in.NodeMemoryBytes)
	out.HugepageLimits = hugePageLimits(in)
	if in.CgroupVersion == 2 {
		out.Unified = map[string]string{"memory.oom.group": "1"}
		if in.SingleProcessOOMKill {
			out.Unified["memory.oom.group"] = "0"
		}
		if in.Swap.Control {
			out.Unified["memory.swap.max"] = strconv.FormatInt(swapLimit(in), 10)
		}
	}
	return out
}

// podResources returns the pod's total resources without overhead. VM-based runtimes size the sandbox from them.
func podResources(pod *v1.Pod) *runtimeapi.LinuxContainerResources {
	options := resourcehelper.PodResourcesOptions{ExcludeOverhead: true}
	requests, limits := resourcehelper.PodRequests(pod, options), resourcehelper.PodLimits(pod, options)
	request := requests.Cpu()
	if request.IsZero() {
		request = limits.Cpu()
	}
	return linuxResources(request, limits.Cpu(), limits.Memory())
}

// SandboxOverhead returns the pod's overhead as both request and limit, or nil if the pod has none.
func SandboxOverhead(pod *v1.Pod) *runtimeapi.LinuxContainerResources {
	if pod.Spec.Overhead == nil {
		return nil
	}
	cpu, memory := pod.Spec.Overhead.Cpu(), pod.Spec.Overhead.Memory()
	return linuxResources(cpu, cpu, memory)
}

func linuxResources(cpuRequest, cpuLimit, memoryLimit *resource.Quantity) *runtimeapi.LinuxContainerResources {
	return &runtimeapi.LinuxContainerResources{
		CpuShares:          CPUShares(cpuRequest.MilliValue()),
		CpuPeriod:          CPUPeriodMicros,
		CpuQuota:           CPUQuota(cpuLimit.MilliValue()),
		MemoryLimitInBytes: memoryLimit.Value(),
	}
}

// CPUShares converts milliCPU to CPU shares.
func CPUShares(milli int64) int64 {
	return min(max(milli*sharesPerCPU/milliCPUsPerCPU, MinCPUShares), maxShares)
}

// CPUQuota converts milliCPU to a CFS quota in microseconds per period. Zero means unlimited.
func CPUQuota(milli int64) int64 {
	if milli == 0 {
		return 0
	}
	return max(milli*CPUPeriodMicros/milliCPUsPerCPU, minQuotaMicros)
}

// oomScoreAdj returns a container's oom_score_adj. A Burstable container scores lower the larger its memory request is relative
// to node capacity. The QoS class comes from the pod's status, which the API server sets at creation.
func oomScoreAdj(pod *v1.Pod, c *v1.Container, nodeMemory uint64) int64 {
	switch {
	case pod.Spec.PriorityClassName == criticalPriority, pod.Status.QOSClass == v1.PodQOSGuaranteed:
		return oomGuaranteed
	case pod.Status.QOSClass == v1.PodQOSBestEffort:
		return oomBestEffort
	case nodeMemory == 0:
		return oomBestEffort - 1
	}
	share := unallocatedShare(pod)
	request := c.Resources.Requests.Memory().Value() + share
	if isSidecar(pod, c) {
		request = max(request, smallestRequest(pod)+share)
	}
	memory := int64(min(nodeMemory, maxNodeMemory))
	adj := oomBestEffort - oomBestEffort*min(request, memory)/memory
	return min(max(adj, oomBurstableMin), oomBestEffort-1)
}

// unallocatedShare divides the part of the pod-level memory request that no container requests evenly among the containers.
// As in the kubelet, all init containers count, even completed ones.
func unallocatedShare(pod *v1.Pod) int64 {
	if !resourcehelper.IsPodLevelRequestsSet(pod) {
		return 0
	}
	containers := resourcehelper.AggregateContainerRequests(pod, resourcehelper.PodResourcesOptions{})
	rest := pod.Spec.Resources.Requests.Memory().Value() - containers.Memory().Value()
	count := len(pod.Spec.Containers) + len(pod.Spec.InitContainers)
	return max(rest, 0) / int64(max(count, 1))
}

// isSidecar reports whether c is a restartable init container of the pod.
func isSidecar(pod *v1.Pod, c *v1.Container) bool {
	return ptr.Deref(c.RestartPolicy, "") == v1.ContainerRestartPolicyAlways &&
		slices.ContainsFunc(pod.Spec.InitContainers, func(other v1.Container) bool { return other.Name == c.Name })
}

// smallestRequest returns the smallest memory request among the pod's regular containers.
func smallestRequest(pod *v1.Pod) int64 {
	var smallest int64
	for i := range pod.Spec.Containers {
		if r := pod.Spec.Containers[i].Resources.Requests.Memory().Value(); i == 0 || r < smallest {
			smallest = r
		}
	}
	return smallest
}
