// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"time"

	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
)

const (
	// hostTimeout is the deadline of an RPC to the host. It leaves time to copy the CNI plugin to a slow disk.
	hostTimeout = time.Minute
	// hostDownTimeout replaces hostTimeout while the host does not respond.
	hostDownTimeout = 2 * time.Second
	waitingPeriod   = 250 * time.Millisecond
)

// hostClient holds what callHost needs for a unary call to the host.
type hostClient struct {
	networkpb.NetworkServiceClient
	hostDown func() time.Time
	// waiting is called every waitingPeriod while an RPC is in flight, in the goroutine of the RPC's caller.
	waiting func()
	clock   clock.WithTicker
}

// callHost makes a unary RPC to the host. It cancels the RPC early while the host is down, because the blocked controller loop must keep
// the NodePorts' backends current.
func callHost[Req, Resp proto.Message](
	ctx context.Context, h *hostClient, rpc func(context.Context, Req, ...grpc.CallOption) (Resp, error), req Req,
) (resp Resp, err error) {
	ctx, cancel := context.WithTimeout(poll.Mark(ctx), hostTimeout)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		resp, err = rpc(ctx, req)
	}()
	checks, pauses := h.clock.NewTicker(hostDownTimeout), h.clock.NewTicker(waitingPeriod)
	defer checks.Stop()
	defer pauses.Stop()
	for {
		select {
		case <-done:
			return resp, errgrpc.ToNative(err)
		case <-pauses.C():
			h.waiting()
		case <-checks.C():
			if !h.hostDown().IsZero() {
				cancel()
			}
		}
	}
}
