// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"time"

	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// inspectTimeout is the host's limit for the inspection of a batch.
const inspectTimeout = 2 * time.Second

// runtimeConn returns the runtime as the host serves it. A host that cannot watch is an old one, and cannot batch either.
func (w *World) runtimeConn() grpc.ClientConnInterface {
	if !w.Host.watches {
		return w.Runtime.Conn()
	}
	return batchingConn{w.Runtime.Conn()}
}

// batchingConn serves a batch.Request as a host with BatchService does.
type batchingConn struct{ grpc.ClientConnInterface }

// Invoke calls the runtime, and then inspects the pod if the context requests it.
func (c batchingConn) Invoke(ctx context.Context, method string, args, reply any, o ...grpc.CallOption) error {
	err := c.ClientConnInterface.Invoke(ctx, method, args, reply, o...)
	wanted := batch.RequestOf(ctx)
	if wanted == nil {
		return err
	}
	if wanted.Result = (batch.Result{}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	runtime := cri.NewClient(c.ClientConnInterface, cri.ClientOptions{})
	switch r := reply.(type) { // a failed inspection leaves the result empty
	case *runtimeapi.RunPodSandboxResponse:
		wanted.Sandbox, _ = runtime.SandboxStatus(ctx, r.GetPodSandboxId())
	case *runtimeapi.StartContainerResponse, *runtimeapi.StopPodSandboxResponse:
		wanted.Pod, _ = batch.Inspect(ctx, runtime, wanted.Labels)
	}
	return nil
}
