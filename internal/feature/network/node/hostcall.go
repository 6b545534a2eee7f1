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
	// hostTimeout leaves time to copy the plugin to a slow disk.
	hostTimeout = time.Minute
	// hostDownTimeout replaces hostTimeout while the host does not respond.
	hostDownTimeout = 2 * time.Second
	waitingPeriod   = 250 * time.Millisecond
)

// hostClient holds what callHost needs for a unary call to the host.
type hostClient struct {
	networkpb.NetworkServiceClient
	hostDown func() time.Time
	// waiting is called in the caller's goroutine, every waitingPeriod of a call.
	waiting func()
	clock   clock.WithTicker
}

// callHost gives up early while the host is down, because the NodePorts' backends must follow the cluster in the meantime.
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
