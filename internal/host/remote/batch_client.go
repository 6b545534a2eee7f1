// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch/batchpb"
)

// NewBatches returns the batches of the Server at the other end of conn. They have the identity, error classes and metrics of runtime.
func NewBatches(conn grpc.ClientConnInterface, runtime *cri.Client, clk clock.PassiveClock) batch.Calls {
	return &batchClient{service: batchpb.NewBatchServiceClient(conn), runtime: runtime, clock: clk}
}

type batchClient struct {
	service batchpb.BatchServiceClient
	runtime *cri.Client
	clock   clock.PassiveClock
}

// batchCall is the first call of a batch.
type batchCall struct {
	method, operation string
	// timeout defaults to cri.DefaultTimeout.
	timeout time.Duration
	// response receives the runtime's response to request.
	request, response proto.Message
	// start is set for CreateContainer.
	start *batchpb.Start
}

func (b *batchClient) RunSandboxAndInspect(
	ctx context.Context, uid types.UID, cfg *runtimeapi.PodSandboxConfig, handler string,
) (batch.Sandbox, error) {
	response := &runtimeapi.RunPodSandboxResponse{}
	result, _, err := b.send(ctx, uid, batchCall{
		method:    runtimeapi.RuntimeService_RunPodSandbox_FullMethodName,
		operation: cri.OperationRunSandbox,
		timeout:   2 * cri.DefaultTimeout, // it includes network setup
		request:   &runtimeapi.RunPodSandboxRequest{Config: cfg, RuntimeHandler: handler},
		response:  response,
	})
	if err != nil {
		return batch.Sandbox{}, err
	}
	if response.GetPodSandboxId() == "" {
		return batch.Sandbox{}, fmt.Errorf("%w: runtime returned no sandbox ID for pod %q", errdefs.ErrInternal, cfg.GetMetadata().GetName())
	}
	return batch.Sandbox{ID: response.GetPodSandboxId(), Status: sandboxStatusFromWire(result.GetSandboxStatus())}, nil
}

func (b *batchClient) CreateAndStart(ctx context.Context, uid types.UID, c batch.Creation) (batch.Created, error) {
	start, err := startToWire(uid, c.HostsFile)
	if err != nil {
		return batch.Created{}, err
	}
	response := &runtimeapi.CreateContainerResponse{}
	result, inspection, err := b.send(ctx, uid, batchCall{
		method:    runtimeapi.RuntimeService_CreateContainer_FullMethodName,
		operation: cri.OperationCreateContainer,
		request:   &runtimeapi.CreateContainerRequest{PodSandboxId: c.SandboxID, Config: c.Container, SandboxConfig: c.Sandbox},
		response:  response,
		start:     start,
	})
	if err != nil {
		return batch.Created{}, err
	}
	created := batch.Created{ID: response.GetContainerId(), Inspection: inspection}
	if created.ID == "" {
		name := c.Container.GetMetadata().GetName()
		return batch.Created{}, fmt.Errorf("%w: runtime returned no ID for container %q", errdefs.ErrInternal, name)
	}
	if started := result.GetStart(); started != nil {
		created.StartCalled = true
		created.StartErr = b.runtime.ObserveStart(ctx, status.Error(codes.Code(started.GetCode()), started.GetMessage()))
	}
	return created, nil
}

func (b *batchClient) StartAndInspect(ctx context.Context, uid types.UID, containerID string) (*batch.Inspection, error) {
	_, inspection, err := b.send(ctx, uid, batchCall{
		method:    runtimeapi.RuntimeService_StartContainer_FullMethodName,
		operation: cri.OperationStartContainer,
		request:   &runtimeapi.StartContainerRequest{ContainerId: containerID},
		response:  &runtimeapi.StartContainerResponse{},
	})
	return inspection, err
}

func (b *batchClient) StopSandboxAndInspect(ctx context.Context, uid types.UID, sandboxID string) (*batch.Inspection, error) {
	_, inspection, err := b.send(ctx, uid, batchCall{
		method:    runtimeapi.RuntimeService_StopPodSandbox_FullMethodName,
		operation: cri.OperationStopSandbox,
		request:   &runtimeapi.StopPodSandboxRequest{PodSandboxId: sandboxID},
		response:  &runtimeapi.StopPodSandboxResponse{},
	})
	if errdefs.IsNotFound(err) {
		return nil, nil
	}
	return inspection, err
}

func (b *batchClient) ListSandboxesAndInspect(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, *batch.Inspection, error) {
	labels, response := b.runtime.Selector(uid), &runtimeapi.ListPodSandboxResponse{}
	_, inspection, err := b.send(ctx, uid, batchCall{
		method:    runtimeapi.RuntimeService_ListPodSandbox_FullMethodName,
		operation: cri.OperationListSandboxes,
		request:   &runtimeapi.ListPodSandboxRequest{Filter: &runtimeapi.PodSandboxFilter{LabelSelector: labels}},
		response:  response,
	})
	return cri.Owned(response.GetItems(), labels), inspection, err
}

// send makes one round trip to batchService.CallAndInspect. It returns the whole result, and the pod's inspection if that has one.
func (b *batchClient) send(ctx context.Context, uid types.UID, c batchCall) (*batchpb.CallAndInspectResponse, *batch.Inspection, error) {
	encoded, err := proto.Marshal(c.request)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: encoding the request of %s: %w", errdefs.ErrInternal, c.method, err)
	}
	request := &batchpb.CallAndInspectRequest{
		Method: c.method, Request: encoded, Labels: b.runtime.Selector(uid), Start: c.start,
	}
	sent := b.clock.Now()
	result, err := cri.Call(ctx, b.runtime, c.operation, cmp.Or(c.timeout, cri.DefaultTimeout), b.service.CallAndInspect, request)
	if err != nil {
		return nil, nil, err
	}
	if err := proto.Unmarshal(result.GetResponse(), c.response); err != nil {
		return nil, nil, fmt.Errorf("%w: decoding the response of %s: %w", errdefs.ErrInternal, c.method, err)
	}
	if pod := inspectionFromWire(result.GetPod()); pod != nil {
		return result, &batch.Inspection{UID: uid, Sent: sent, Pod: pod}, nil
	}
	return result, nil, nil
}
