// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// UpdateContainerResources updates the limits of an existing container; zero fields are left unchanged. It is idempotent.
func (c *Client) UpdateContainerResources(ctx context.Context, id string, resources *runtimeapi.LinuxContainerResources) error {
	req := &runtimeapi.UpdateContainerResourcesRequest{ContainerId: id, Linux: resources}
	_, err := Call(ctx, c, "update_container", DefaultTimeout, c.runtime.UpdateContainerResources, req)
	return err
}

// UpdateSandboxResources reports a pod's total container resources and its overhead (nil for none) to the runtime. It is
// idempotent. Few runtimes need this RPC, so an unimplemented one counts as success.
func (c *Client) UpdateSandboxResources(ctx context.Context, id string, overhead, resources *runtimeapi.LinuxContainerResources) error {
	req := &runtimeapi.UpdatePodSandboxResourcesRequest{PodSandboxId: id, Overhead: overhead, Resources: resources}
	_, err := Call(ctx, c, "update_podsandbox", DefaultTimeout, c.runtime.UpdatePodSandboxResources, req)
	// containerd 2.2 returns "not implemented" without a gRPC code.
	if errdefs.IsNotImplemented(err) || errdefs.IsUnknown(err) && strings.Contains(err.Error(), "not implemented") {
		return nil
	}
	return err
}

// SetPodCIDRs passes the node's pod CIDRs to the runtime. containerd generates a CNI config from them only if it has a config
// template and no CNI config exists yet.
func (c *Client) SetPodCIDRs(ctx context.Context, cidrs []string) error {
	network := &runtimeapi.NetworkConfig{PodCidr: strings.Join(cidrs, ",")}
	req := &runtimeapi.UpdateRuntimeConfigRequest{RuntimeConfig: &runtimeapi.RuntimeConfig{NetworkConfig: network}}
	_, err := Call(ctx, c, "update_runtime_config", DefaultTimeout, c.runtime.UpdateRuntimeConfig, req)
	return err
}

// ContainerStats returns the resource usage of a running container.
func (c *Client) ContainerStats(ctx context.Context, id string) (*runtimeapi.ContainerStats, error) {
	req := &runtimeapi.ContainerStatsRequest{ContainerId: id}
	resp, err := Call(ctx, c, "container_stats", DefaultTimeout, c.runtime.ContainerStats, req)
	if err != nil {
		return nil, err
	}
	if resp.GetStats() == nil {
		return nil, fmt.Errorf("%w: runtime returned no stats for container %q", errdefs.ErrInternal, id)
	}
	return resp.GetStats(), nil
}

// UpdatedResources converts CPU and memory requirements for UpdateContainerResources. An unset CPU limit removes the
// container's current CPU limit; an unset memory limit leaves the current one unchanged.
func UpdatedResources(r v1.ResourceRequirements) *runtimeapi.LinuxContainerResources {
	request := r.Limits.Cpu()
	if _, ok := r.Requests[v1.ResourceCPU]; ok {
		request = r.Requests.Cpu()
	}
	out := linuxResources(request, r.Limits.Cpu(), r.Limits.Memory())
	if out.CpuQuota == 0 {
		out.CpuQuota = -1
	}
	return out
}
