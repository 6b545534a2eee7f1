// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// LinuxResources are a container's CPU and memory settings as reported by the runtime. A CPUQuota <= 0 or a MemoryLimitBytes
// of 0 means unlimited.
type LinuxResources struct {
	CPUShares        int64
	CPUPeriod        int64
	CPUQuota         int64
	MemoryLimitBytes int64
}

// reportedResources returns nil if the runtime reported no resources. Every container has CPU shares, so zero means unreported.
func reportedResources(r *runtimeapi.LinuxContainerResources) *LinuxResources {
	if r.GetCpuShares() == 0 {
		return nil
	}
	return &LinuxResources{
		CPUShares: r.GetCpuShares(), CPUPeriod: r.GetCpuPeriod(), CPUQuota: r.GetCpuQuota(),
		MemoryLimitBytes: r.GetMemoryLimitInBytes(),
	}
}

// In returns a deep copy of desired in which values that differ from the runtime's are replaced by the runtime's. Values are
// compared in cgroup units, because several CPU quantities map to the same value. Memory requests, which the runtime does not
// track, are kept. A nil receiver replaces nothing.
func (r *LinuxResources) In(desired v1.ResourceRequirements) v1.ResourceRequirements {
	out := *desired.DeepCopy()
	if r == nil {
		return out
	}
	want := UpdatedResources(desired)
	if r.CPUShares != want.CpuShares {
		out.Requests = withQuantity(out.Requests, v1.ResourceCPU, resource.NewMilliQuantity(toMilliCPU(r.CPUShares, sharesPerCPU), resource.DecimalSI))
	}
	if max(r.CPUQuota, 0) != max(want.CpuQuota, 0) {
		out.Limits = withQuantity(out.Limits, v1.ResourceCPU, resource.NewMilliQuantity(toMilliCPU(max(r.CPUQuota, 0), r.CPUPeriod), resource.DecimalSI))
	}
	if r.MemoryLimitBytes != want.MemoryLimitInBytes {
		out.Limits = withQuantity(out.Limits, v1.ResourceMemory, resource.NewQuantity(r.MemoryLimitBytes, resource.BinarySI))
	}
	return out
}

// toMilliCPU inverts CPUShares and CPUQuota: it returns the smallest milliCPU that yields value, where whole is one CPU's value.
func toMilliCPU(value, whole int64) int64 {
	if whole <= 0 {
		whole = CPUPeriodMicros
	}
	return (value*milliCPUsPerCPU + whole - 1) / whole
}

// withQuantity sets a resource in list, or removes it if amount is zero.
func withQuantity(list v1.ResourceList, name v1.ResourceName, amount *resource.Quantity) v1.ResourceList {
	switch {
	case amount.IsZero():
		delete(list, name)
	case list == nil:
		list = v1.ResourceList{name: *amount}
	default:
		list[name] = *amount
	}
	return list
}
