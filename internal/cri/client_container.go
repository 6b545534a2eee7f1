// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ListContainers returns this node's containers in any state. A non-empty uid restricts the list to that pod.
func (c *Client) ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error) {
	return c.SelectContainers(ctx, c.Selector(uid))
}

// ContainerStatus returns the status of one container.
func (c *Client) ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error) {
	req := &runtimeapi.ContainerStatusRequest{ContainerId: id}
	resp, err := Call(ctx, c, "container_status", DefaultTimeout, c.runtime.ContainerStatus, req)
	if err != nil {
		return nil, err
	}
	if resp.GetStatus() == nil {
		return nil, fmt.Errorf("%w: runtime returned no status for container %q", errdefs.ErrInternal, id)
	}
	return resp.GetStatus(), nil
}

// CreateContainer creates a container and returns its ID. sandboxCfg is the config that the sandbox was created with.
// The call is not idempotent, but the runtime rejects a second container with the same name and attempt in one sandbox.
func (c *Client) CreateContainer(
	ctx context.Context, sandboxID string, cfg *runtimeapi.ContainerConfig, sandboxCfg *runtimeapi.PodSandboxConfig,
) (string, error) {
	req := &runtimeapi.CreateContainerRequest{PodSandboxId: sandboxID, Config: cfg, SandboxConfig: sandboxCfg}
	resp, err := Call(ctx, c, OperationCreateContainer, DefaultTimeout, c.runtime.CreateContainer, req)
	if err != nil {
		return "", err
	}
	if resp.GetContainerId() == "" {
		return "", fmt.Errorf("%w: runtime returned no ID for container %q", errdefs.ErrInternal, cfg.GetMetadata().GetName())
	}
	return resp.GetContainerId(), nil
}

// StartContainer starts a created container.
func (c *Client) StartContainer(ctx context.Context, id string) error {
	req := &runtimeapi.StartContainerRequest{ContainerId: id}
	_, err := Call(ctx, c, OperationStartContainer, DefaultTimeout, c.runtime.StartContainer, req)
	return err
}

// StopContainer sends the stop signal and kills the container after grace, rounded up to whole seconds; grace <= 0 kills it
// immediately. The call blocks until the container stops, for at most grace plus DefaultTimeout. Stopping a missing or
// stopped container succeeds.
//
// If ctx is canceled or the connection drops mid-call, the container has been signaled but not killed. The caller retries
// with the remaining grace period; the runtime does not send the stop signal again.
func (c *Client) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	grace = max(grace, 0)
	req := &runtimeapi.StopContainerRequest{ContainerId: id, Timeout: wholeSeconds(grace)}
	_, err := Call(ctx, c, "stop_container", grace+DefaultTimeout, c.runtime.StopContainer, req)
	return ignoreNotFound(err)
}

// RemoveContainer removes a container, killing it if it is running. It is idempotent: removing a missing container succeeds.
func (c *Client) RemoveContainer(ctx context.Context, id string) error {
	req := &runtimeapi.RemoveContainerRequest{ContainerId: id}
	_, err := Call(ctx, c, "remove_container", DefaultTimeout, c.runtime.RemoveContainer, req)
	return ignoreNotFound(err)
}

// wholeSeconds rounds up, so that a grace period is never shortened or rounded to zero.
func wholeSeconds(d time.Duration) int64 {
	s := int64(d / time.Second)
	if d%time.Second > 0 {
		s++
	}
	return s
}

// ReopenContainerLog has the runtime reopen the container's log file after the file was rotated.
func (c *Client) ReopenContainerLog(ctx context.Context, id string) error {
	req := &runtimeapi.ReopenContainerLogRequest{ContainerId: id}
	_, err := Call(ctx, c, "reopen_container_log", DefaultTimeout, c.runtime.ReopenContainerLog, req)
	return err
}
