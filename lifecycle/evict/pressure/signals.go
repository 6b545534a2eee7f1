// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// The kubelet's names for starved resources that pods cannot request.
const (
	resourceInodes v1.ResourceName = "inodes"
	resourcePIDs   v1.ResourceName = "pids"
)

// conditionTypes are the pressure conditions, in the kubelet's order.
var conditionTypes = []v1.NodeConditionType{v1.NodeMemoryPressure, v1.NodeDiskPressure, v1.NodePIDPressure}

// signalKinds describes each signal. filesystem is empty unless the signal is a disk's.
var signalKinds = map[evict.Signal]struct {
	condition  v1.NodeConditionType
	resource   v1.ResourceName
	filesystem string
}{
	evict.MemoryAvailable:            {v1.NodeMemoryPressure, v1.ResourceMemory, ""},
	evict.AllocatableMemoryAvailable: {v1.NodeMemoryPressure, v1.ResourceMemory, ""},
	evict.NodeFSAvailable:            {v1.NodeDiskPressure, v1.ResourceEphemeralStorage, host.NodeFS},
	evict.NodeFSInodesFree:           {v1.NodeDiskPressure, resourceInodes, host.NodeFS},
	evict.ImageFSAvailable:           {v1.NodeDiskPressure, v1.ResourceEphemeralStorage, host.ImageFS},
	evict.ImageFSInodesFree:          {v1.NodeDiskPressure, resourceInodes, host.ImageFS},
	evict.PIDAvailable:               {v1.NodePIDPressure, resourcePIDs, ""},
}

// Reading is the value of one signal.
type Reading struct{ Available, Capacity int64 }

// Readings holds the signals that are known.
type Readings map[evict.Signal]Reading

// Read returns the signals in a host's facts.
func Read(f *host.Facts) Readings {
	out := Readings{}
	add := func(signal evict.Signal, available, capacity uint64) {
		if capacity > 0 {
			out[signal] = Reading{Available: signed(available), Capacity: signed(capacity)}
		}
	}
	if f.MemoryAvailable > 0 {
		add(evict.MemoryAvailable, f.MemoryAvailable, f.MemoryBytes)
	}
	if fs := f.Filesystem(host.NodeFS); fs != nil {
		add(evict.NodeFSAvailable, fs.AvailableBytes, fs.CapacityBytes)
		add(evict.NodeFSInodesFree, fs.InodesAvailable, fs.Inodes)
	}
	if fs := f.Filesystem(host.ImageFS); fs != nil {
		add(evict.ImageFSAvailable, fs.AvailableBytes, fs.CapacityBytes)
		add(evict.ImageFSInodesFree, fs.InodesAvailable, fs.Inodes)
	}
	add(evict.PIDAvailable, f.PIDMax-min(f.PIDsRunning, f.PIDMax), f.PIDMax)
	return out
}

func signed(n uint64) int64 { return int64(min(n, 1<<62)) }

// allocatableMemory returns the AllocatableMemoryAvailable signal when the pods use the given number of bytes. They cannot use more
// than the whole host does, so math.MaxInt64 yields a lower bound that needs no stats from the runtime.
func allocatableMemory(p *evict.Policy, f *host.Facts, pods int64) Reading {
	total := signed(f.MemoryBytes)
	for _, pages := range f.HugePages {
		total -= signed(pages.PageBytes * pages.Count)
	}
	capacity := max(total-reserved(p, v1.ResourceMemory).Value(), 0)
	return Reading{Available: max(capacity-min(pods, total-signed(f.MemoryAvailable)), 0), Capacity: capacity}
}

// sharedFilesystem reports whether nodefs and imagefs are the same filesystem. The two are read one after the other, so their free
// space may differ slightly.
func sharedFilesystem(f *host.Facts) bool {
	node, images := f.Filesystem(host.NodeFS), f.Filesystem(host.ImageFS)
	if node == nil || images == nil {
		return true
	}
	difference := max(node.AvailableBytes, images.AvailableBytes) - min(node.AvailableBytes, images.AvailableBytes)
	return node.CapacityBytes == images.CapacityBytes && difference <= node.CapacityBytes/100
}

func reserved(p *evict.Policy, name v1.ResourceName) *resource.Quantity {
	sum := p.SystemReserved[name]
	sum.Add(p.KubeReserved[name])
	return &sum
}

// Allocatable subtracts from capacity the reserved resources and the hard eviction thresholds, and huge pages from memory.
func Allocatable(p *evict.Policy, capacity v1.ResourceList) v1.ResourceList {
	list := capacity.DeepCopy()
	if cpu, ok := list[v1.ResourceCPU]; ok {
		list[v1.ResourceCPU] = *resource.NewMilliQuantity(max(cpu.MilliValue()-reserved(p, v1.ResourceCPU).MilliValue(), 0), resource.DecimalSI)
	}
	for name, signal := range map[v1.ResourceName]evict.Signal{
		v1.ResourceMemory: evict.MemoryAvailable, v1.ResourceEphemeralStorage: evict.NodeFSAvailable,
	} {
		total, ok := list[name]
		if !ok {
			continue
		}
		free := total.Value() - reserved(p, name).Value()
		for _, t := range p.Thresholds {
			if t.Signal == signal && t.GracePeriod == 0 {
				free = max(free, 0) - t.Value.Of(total.Value())
			}
		}
		if name == v1.ResourceMemory {
			for _, pages := range cri.HugePages(capacity) {
				free -= pages.Bytes
			}
		}
		list[name] = *resource.NewQuantity(max(free, 0), resource.BinarySI)
	}
	return list
}

// CheckReservations returns an error if the policy leaves nothing of a resource allocatable.
func CheckReservations(p *evict.Policy, capacity v1.ResourceList) error {
	allocatable := Allocatable(p, capacity)
	for _, name := range []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory, v1.ResourceEphemeralStorage} {
		if total, left := capacity[name], allocatable[name]; !total.IsZero() && left.IsZero() {
			return fmt.Errorf("no %s is allocatable, because the reservation of %s and the hard eviction threshold exceed the capacity of %s: "+
				"lower --system-reserved, --kube-reserved or --eviction-hard", name, reserved(p, name), &total)
		}
	}
	return nil
}

// quantity formats an amount of a resource as the kubelet's messages do.
func quantity(name v1.ResourceName, n int64) string {
	if name == resourceInodes || name == resourcePIDs {
		return resource.NewQuantity(n, resource.DecimalSI).String()
	}
	return resource.NewQuantity(n, resource.BinarySI).String()
}
