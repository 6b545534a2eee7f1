// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// SelectSandboxes returns the sandboxes that match labels, in any state and regardless of owner.
func (c *Client) SelectSandboxes(ctx context.Context, labels map[string]string) ([]*runtimeapi.PodSandbox, error) {
	req := &runtimeapi.ListPodSandboxRequest{Filter: &runtimeapi.PodSandboxFilter{LabelSelector: labels}}
	resp, err := Call(ctx, c, OperationListSandboxes, DefaultTimeout, c.runtime.ListPodSandbox, req)
	if err != nil {
		return nil, err
	}
	return Owned(resp.GetItems(), labels), nil
}

// SelectContainers returns the containers that match labels, in any state and regardless of owner.
func (c *Client) SelectContainers(ctx context.Context, labels map[string]string) ([]*runtimeapi.Container, error) {
	req := &runtimeapi.ListContainersRequest{Filter: &runtimeapi.ContainerFilter{LabelSelector: labels}}
	resp, err := Call(ctx, c, "list_containers", DefaultTimeout, c.runtime.ListContainers, req)
	if err != nil {
		return nil, err
	}
	return Owned(resp.GetContainers(), labels), nil
}

// ListStats returns the resource usage of this node's containers.
func (c *Client) ListStats(ctx context.Context) ([]*runtimeapi.ContainerStats, error) {
	return c.SelectStats(ctx, c.Selector(""))
}

// SelectStats returns the resource usage of the containers that match labels, regardless of owner.
func (c *Client) SelectStats(ctx context.Context, labels map[string]string) ([]*runtimeapi.ContainerStats, error) {
	req := &runtimeapi.ListContainerStatsRequest{Filter: &runtimeapi.ContainerStatsFilter{LabelSelector: labels}}
	resp, err := Call(ctx, c, "list_container_stats", DefaultTimeout, c.runtime.ListContainerStats, req)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(resp.GetStats(), func(s *runtimeapi.ContainerStats) bool {
		return !hasLabels(s.GetAttributes().GetLabels(), labels)
	}), nil
}

// ListSandboxStats returns the resource usage of this node's pods, including network traffic.
func (c *Client) ListSandboxStats(ctx context.Context) ([]*runtimeapi.PodSandboxStats, error) {
	labels := c.Selector("")
	req := &runtimeapi.ListPodSandboxStatsRequest{Filter: &runtimeapi.PodSandboxStatsFilter{LabelSelector: labels}}
	resp, err := Call(ctx, c, "list_podsandbox_stats", DefaultTimeout, c.runtime.ListPodSandboxStats, req)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(resp.GetStats(), func(s *runtimeapi.PodSandboxStats) bool {
		return !hasLabels(s.GetAttributes().GetLabels(), labels)
	}), nil
}

// ContainerEvents calls event for every container event, regardless of owner, until ctx is canceled or the stream fails. It
// always returns an error. Events are only hints: the runtime may drop, repeat or delay them. The callback must not block,
// because some runtimes wait for their subscribers.
func (c *Client) ContainerEvents(ctx context.Context, event func(*runtimeapi.ContainerEventResponse)) error {
	stream, err := c.runtime.GetContainerEvents(ctx, &runtimeapi.GetEventsRequest{}, grpc.MaxCallRecvMsgSize(MaxMessageBytes))
	if err != nil {
		return classify(ctx, err, noDeadline)
	}
	for {
		message, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return fmt.Errorf("%w: runtime closed the event stream", errdefs.ErrUnavailable)
		}
		if err != nil {
			return classify(ctx, err, noDeadline)
		}
		event(message)
	}
}
