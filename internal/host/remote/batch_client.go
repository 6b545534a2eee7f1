// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch/batchpb"
)

// batcher sends a CRI call through BatchService if its context has a batch.Request.
type batcher struct {
	// connection identifies the current connection, and is not zero once there is one.
	connection func() uint64

	mu sync.Mutex
	// unsupported has, by method, the last connection whose host cannot batch it. The next one may lead to an upgraded host.
	unsupported map[string]uint64
}

func newBatcher(connection func() uint64) *batcher {
	return &batcher{connection: connection, unsupported: map[string]uint64{}}
}

func (b *batcher) isUnsupported(method string, connection uint64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.unsupported[method] == connection
}

func (b *batcher) markUnsupported(method string, connection uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unsupported[method] = connection
}

func (b *batcher) intercept(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	wanted := batch.RequestOf(ctx)
	in, isRequest := req.(proto.Message)
	out, isReply := reply.(proto.Message)
	if wanted == nil || !batchable(method) || !isRequest || !isReply {
		return invoke(ctx, method, req, reply, cc, opts...)
	}
	if wanted.Started && method == runtimeapi.RuntimeService_StartContainer_FullMethodName {
		return wanted.StartErr
	}
	wanted.Result = batch.Result{}
	connection := b.connection()
	if b.isUnsupported(method, connection) {
		return invoke(ctx, method, req, reply, cc, opts...)
	}
	batched, err := requestToWire(method, in, wanted)
	if err != nil {
		return status.Errorf(codes.Internal, "encoding the request of %s: %v", method, err)
	}
	resp := &batchpb.CallAndInspectResponse{}
	err = invoke(ctx, batchpb.BatchService_CallAndInspect_FullMethodName, batched, resp, cc, opts...)
	if status.Code(err) == codes.Unimplemented { // the call had no effect, so it is safe to repeat
		b.markUnsupported(method, connection)
		return invoke(ctx, method, req, reply, cc, opts...)
	}
	if err != nil {
		return err
	}
	if err := proto.Unmarshal(resp.GetResponse(), out); err != nil {
		return status.Errorf(codes.Internal, "decoding the response of %s: %v", method, err)
	}
	wanted.Result = resultFromWire(resp)
	return nil
}
