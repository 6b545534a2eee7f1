// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"fmt"
	"slices"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// ListSandboxes returns this node's sandboxes in any state. A non-empty uid restricts the list to that pod.
func (c *Client) ListSandboxes(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, error) {
	return c.SelectSandboxes(ctx, c.Selector(uid))
}

// SandboxStatus returns the status of one sandbox.
func (c *Client) SandboxStatus(ctx context.Context, id string) (*runtimeapi.PodSandboxStatus, error) {
	req := &runtimeapi.PodSandboxStatusRequest{PodSandboxId: id}
	resp, err := Call(ctx, c, "podsandbox_status", DefaultTimeout, c.runtime.PodSandboxStatus, req)
	if err != nil {
		return nil, err
	}
	if resp.GetStatus() == nil {
		return nil, fmt.Errorf("%w: runtime returned no status for sandbox %q", errdefs.ErrInternal, id)
	}
	return resp.GetStatus(), nil
}

// RunSandbox creates and starts a sandbox and returns its ID. The call is not idempotent, but the runtime rejects a second
// sandbox with the same name, namespace, UID and attempt. The timeout is doubled because the call includes network setup.
func (c *Client) RunSandbox(ctx context.Context, cfg *runtimeapi.PodSandboxConfig, handler string) (string, error) {
	req := &runtimeapi.RunPodSandboxRequest{Config: cfg, RuntimeHandler: handler}
	resp, err := Call(ctx, c, OperationRunSandbox, 2*DefaultTimeout, c.runtime.RunPodSandbox, req)
	if err != nil {
		return "", err
	}
	if resp.GetPodSandboxId() == "" {
		return "", fmt.Errorf("%w: runtime returned no sandbox ID for pod %q", errdefs.ErrInternal, cfg.GetMetadata().GetName())
	}
	return resp.GetPodSandboxId(), nil
}

// StopSandbox stops a sandbox and immediately kills its running containers. It is idempotent; a missing sandbox is not an error.
func (c *Client) StopSandbox(ctx context.Context, id string) error {
	req := &runtimeapi.StopPodSandboxRequest{PodSandboxId: id}
	_, err := Call(ctx, c, OperationStopSandbox, DefaultTimeout, c.runtime.StopPodSandbox, req)
	return ignoreNotFound(err)
}

// RemoveSandbox removes a sandbox and all its containers. It is idempotent; a missing sandbox is not an error.
func (c *Client) RemoveSandbox(ctx context.Context, id string) error {
	req := &runtimeapi.RemovePodSandboxRequest{PodSandboxId: id}
	_, err := Call(ctx, c, "remove_podsandbox", DefaultTimeout, c.runtime.RemovePodSandbox, req)
	return ignoreNotFound(err)
}

// Selector returns the label selector for this node's CRI objects, restricted to one pod if uid is not empty.
func (c *Client) Selector(uid types.UID) map[string]string {
	labels := c.identity.Labels()
	if uid != "" {
		labels[LabelPodUID] = string(uid)
	}
	return labels
}

// Owned reapplies the label selector in case the runtime ignored it, so that other owners' objects are never touched. It modifies items.
func Owned[T interface{ GetLabels() map[string]string }](items []T, selector map[string]string) []T {
	return slices.DeleteFunc(items, func(item T) bool { return !hasLabels(item.GetLabels(), selector) })
}

func hasLabels(set, selector labels.Set) bool {
	return labels.ValidatedSetSelector(selector).Matches(set)
}
