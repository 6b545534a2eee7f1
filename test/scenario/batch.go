// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// inspectTimeout is the host's limit for the inspection of a batch.
const inspectTimeout = 2 * time.Second

// runtimeConn returns the runtime as the host serves it. A host that cannot watch is an old one, and cannot batch either.
func (w *World) runtimeConn() grpc.ClientConnInterface {
	if !w.Host.watches {
		return w.Runtime.Conn()
	}
	return batchingConn{w.Runtime.Conn(), w.Host}
}

// batchingConn serves a batch.Request as a host with BatchService does.
type batchingConn struct {
	grpc.ClientConnInterface
	host *Host
}

// Invoke calls the runtime, and then continues as the context requests.
func (c batchingConn) Invoke(ctx context.Context, method string, args, reply any, o ...grpc.CallOption) error {
	wanted := batch.RequestOf(ctx)
	if _, isStart := args.(*runtimeapi.StartContainerRequest); isStart && wanted != nil && wanted.Started {
		return wanted.StartErr
	}
	deadline := time.Now().Add(batch.StartWithin)
	err := c.ClientConnInterface.Invoke(ctx, method, args, reply, o...)
	if wanted == nil {
		return err
	}
	wanted.Result = batch.Result{CanStart: true}
	if err != nil {
		return err
	}
	if created, ok := reply.(*runtimeapi.CreateContainerResponse); ok {
		return c.start(ctx, wanted, created.GetContainerId(), deadline)
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	runtime := cri.NewClient(c.ClientConnInterface, cri.ClientOptions{})
	switch r := reply.(type) { // a failed inspection leaves the result empty
	case *runtimeapi.RunPodSandboxResponse:
		wanted.Sandbox, _ = runtime.SandboxStatus(ctx, r.GetPodSandboxId())
	case *runtimeapi.StartContainerResponse, *runtimeapi.StopPodSandboxResponse, *runtimeapi.ListPodSandboxResponse:
		if wanted.Pod, _ = batch.Inspect(ctx, runtime, wanted.Labels); wanted.Pod != nil {
			wanted.Pod.ReadMessages(ctx, c.host.ReadTail)
		}
	}
	return nil
}

// start starts a new container in the batch of its creation. If the link fails meanwhile, the whole response is lost.
func (c batchingConn) start(ctx context.Context, wanted *batch.Request, id string, deadline time.Time) error {
	var hostsErr error
	if len(wanted.HostsFile) > 0 {
		_, hostsErr = c.host.EnsureHostsFile(ctx, wanted.UID, wanted.HostsFile)
	}
	if hostsErr == nil && time.Now().Before(deadline) {
		_, err := runtimeapi.NewRuntimeServiceClient(c).StartContainer(ctx, &runtimeapi.StartContainerRequest{ContainerId: id})
		if errdefs.IsUnavailable(errgrpc.ToNative(err)) {
			return err
		}
		wanted.Started, wanted.StartErr = true, err
	}
	return nil
}
