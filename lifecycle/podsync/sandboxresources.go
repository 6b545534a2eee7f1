// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// sandboxUpdate holds the pod-wide resources last sent to the runtime for a sandbox.
type sandboxUpdate struct {
	id        string
	resources host.CgroupResources
}

// sandboxCreated records that a new sandbox has the desired resources.
func (g *cgroupSync) sandboxCreated(id string) {
	g.cache.sandboxes.Set(g.pod.UID, sandboxUpdate{id, g.desired.Resources})
}

// lastSandboxResources returns the resources last sent for the current sandbox, or false if this process sent none.
func (g *cgroupSync) lastSandboxResources() (host.CgroupResources, bool) {
	last, known := g.cache.sandboxes.Get(g.pod.UID)
	return last.resources, known && last.id == g.actions.SandboxID
}

// widenSandbox sends the runtime sandbox resources that fit both the old and the new size while a resize is in progress.
func (g *cgroupSync) widenSandbox(ctx context.Context) error {
	last, known := g.lastSandboxResources()
	if !known {
		return nil
	}
	return g.updateSandbox(ctx, widest(last, g.desired.Resources))
}

// updateSandbox sends the pod cgroup's next resources to the runtime, unless they are unchanged. A VM-based runtime may resize
// the VM accordingly, or reject the change.
func (g *cgroupSync) updateSandbox(ctx context.Context, want host.CgroupResources) error {
	id := g.actions.SandboxID
	if last, known := g.lastSandboxResources(); id == "" || g.opts.Cgroups == nil || known && last.Equal(want) {
		return nil
	}
	err := g.opts.Runtime.UpdateSandboxResources(ctx, id, cri.SandboxOverhead(g.pod), sandboxResources(want, g.pod.Spec.Overhead))
	switch {
	case errdefs.IsNotFound(err):
		return nil // the sandbox is gone; its replacement is created with the allocated resources
	case err != nil:
		return fmt.Errorf("updating the resources of sandbox %q: %w", id, err)
	}
	g.cache.sandboxes.Set(g.pod.UID, sandboxUpdate{id, want})
	return nil
}

// sandboxResources converts pod cgroup resources to their CRI form and subtracts the pod overhead.
func sandboxResources(r host.CgroupResources, overhead v1.ResourceList) *runtimeapi.LinuxContainerResources {
	out := &runtimeapi.LinuxContainerResources{
		CpuPeriod: cri.CPUPeriodMicros, CpuShares: r.CPUShares, CpuQuota: r.CPUQuota, MemoryLimitInBytes: r.MemoryBytes,
	}
	if milli := overhead.Cpu().MilliValue(); milli > 0 {
		out.CpuShares = max(r.CPUShares-cri.CPUShares(milli), cri.MinCPUShares)
		if r.CPUQuota > 0 {
			out.CpuQuota = r.CPUQuota - cri.CPUQuota(milli)
		}
	}
	if r.MemoryBytes > 0 {
		out.MemoryLimitInBytes = r.MemoryBytes - overhead.Memory().Value()
	}
	return out
}
