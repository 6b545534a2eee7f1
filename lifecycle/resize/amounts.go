// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// amounts holds the resizable resources of a container or pod: CPU in millicores and memory in bytes. Zero means unset.
type amounts struct {
	cpuRequest, cpuLimit, memoryRequest, memoryLimit int64
}

func amountsOf(r v1.ResourceRequirements) amounts {
	return amounts{
		cpuRequest: r.Requests.Cpu().MilliValue(), cpuLimit: r.Limits.Cpu().MilliValue(),
		memoryRequest: r.Requests.Memory().Value(), memoryLimit: r.Limits.Memory().Value(),
	}
}

// differ reports whether the request or limit of the named resource differs.
func (a amounts) differ(b amounts, name v1.ResourceName) bool {
	if name == v1.ResourceCPU {
		return a.cpuRequest != b.cpuRequest || a.cpuLimit != b.cpuLimit
	}
	return a.memoryRequest != b.memoryRequest || a.memoryLimit != b.memoryLimit
}

// with returns a with the named resource's request and limit taken from b.
func (a amounts) with(b amounts, name v1.ResourceName) amounts {
	if name == v1.ResourceCPU {
		a.cpuRequest, a.cpuLimit = b.cpuRequest, b.cpuLimit
	} else {
		a.memoryRequest, a.memoryLimit = b.memoryRequest, b.memoryLimit
	}
	return a
}

// grows reports whether b has a higher limit for the resource (unset is highest), or the same limit and a higher request.
func (a amounts) grows(b amounts, name v1.ResourceName) bool {
	request, from, to := b.cpuRequest-a.cpuRequest, a.cpuLimit, b.cpuLimit
	if name == v1.ResourceMemory {
		request, from, to = b.memoryRequest-a.memoryRequest, a.memoryLimit, b.memoryLimit
	}
	if from == to {
		return request > 0
	}
	return to == 0 || from != 0 && to > from
}

// requirements converts the amounts to the API type, omitting zero values.
func (a amounts) requirements() v1.ResourceRequirements {
	out := v1.ResourceRequirements{Requests: v1.ResourceList{}, Limits: v1.ResourceList{}}
	for _, x := range []struct {
		list   v1.ResourceList
		cpu    int64
		memory int64
	}{{out.Requests, a.cpuRequest, a.memoryRequest}, {out.Limits, a.cpuLimit, a.memoryLimit}} {
		if x.cpu != 0 {
			x.list[v1.ResourceCPU] = *resource.NewMilliQuantity(x.cpu, resource.DecimalSI)
		}
		if x.memory != 0 {
			x.list[v1.ResourceMemory] = *resource.NewQuantity(x.memory, resource.BinarySI)
		}
	}
	return out
}

// belowUsage returns the kubelet's error for a memory limit below current usage.
func belowUsage(container string, limit int64, usage uint64) error {
	return fmt.Errorf("attempting to set container %q memory limit (%d) below current usage (%d)", container, limit, usage)
}
