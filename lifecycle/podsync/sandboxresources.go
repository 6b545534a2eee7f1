// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
)

// sandboxUpdate holds the pod-wide resources last sent to the runtime for a sandbox.
type sandboxUpdate struct {
	id        string
	resources host.CgroupResources
}

// lastSandboxResources returns the resources last sent for the current sandbox, or false if this process sent none.
func (p *pass) lastSandboxResources() (host.CgroupResources, bool) {
	last, known := p.cgroups.sandboxes.get(p.pod.UID)
	return last.resources, known && last.id == p.actions.SandboxID
}

// widenSandbox sends the runtime sandbox resources that fit both the old and the new size while a resize is in progress.
func (p *pass) widenSandbox(ctx context.Context) error {
	last, known := p.lastSandboxResources()
	if !known {
		return nil
	}
	return p.updateSandbox(ctx, widest(last, p.cgroup.Resources))
}

// updateSandbox sends the pod cgroup's next resources to the runtime, unless they are unchanged. A VM-based runtime may resize
// the VM accordingly, or reject the change.
func (p *pass) updateSandbox(ctx context.Context, want host.CgroupResources) error {
	id := p.actions.SandboxID
	if last, known := p.lastSandboxResources(); id == "" || p.opts.Cgroups == nil || known && last.Equal(want) {
		return nil
	}
	err := p.opts.Runtime.UpdateSandboxResources(ctx, id, cri.SandboxOverhead(p.pod), p.sandboxResources(want))
	switch {
	case errdefs.IsNotFound(err):
		return nil // the sandbox is gone; its replacement is created with the allocated resources
	case err != nil:
		return fmt.Errorf("updating the resources of sandbox %q: %w", id, err)
	}
	p.cgroups.sandboxes.set(p.pod.UID, sandboxUpdate{id, want})
	return nil
}

// sandboxResources converts pod cgroup resources to their CRI form and subtracts the pod overhead.
func (p *pass) sandboxResources(r host.CgroupResources) *runtimeapi.LinuxContainerResources {
	overhead := p.pod.Spec.Overhead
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
