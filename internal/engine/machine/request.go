// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// requestTimeout bounds one request to a busy host. It equals the time that the kubelet tolerates an unresponsive runtime.
const requestTimeout = runtimeDownAfter

// request is a recurring call to the host with at most one attempt in flight. An attempt may outlast the poll that started it,
// and a later poll then collects the reply. Only Run's goroutine uses a request.
type request[T any] struct {
	call    func(context.Context) (T, error)
	sent    time.Time
	cancel  context.CancelFunc
	replies chan reply[T] // nil while no attempt is in flight
}

type reply[T any] struct {
	// done is false if the attempt is still in flight or none was started.
	done           bool
	value          T
	err            error
	sent, received time.Time
}

// begin starts an attempt in a goroutine of tasks, unless one is in flight. Canceling ctx cancels the attempt.
func (req *request[T]) begin(ctx context.Context, clk clock.PassiveClock, tasks *sync.WaitGroup) {
	if req.replies != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout) //nolint:gosec // await and drop call cancel
	req.cancel, req.sent = cancel, clk.Now()
	replies, sent := make(chan reply[T], 1), req.sent
	req.replies = replies
	tasks.Go(func() {
		value, err := req.call(ctx)
		replies <- reply[T]{done: true, value: value, err: err, sent: sent, received: clk.Now()}
	})
}

// await waits for the in-flight attempt, if any, until ctx is done. A reply that is ready wins over an expired ctx.
func (req *request[T]) await(ctx context.Context) reply[T] {
	if req.replies == nil {
		return reply[T]{}
	}
	select {
	case r := <-req.replies:
		req.drop()
		return r
	case <-ctx.Done():
	}
	select {
	case r := <-req.replies:
		req.drop()
		return r
	default:
		return reply[T]{sent: req.sent}
	}
}

// drop cancels the in-flight attempt, if any, and discards its reply.
func (req *request[T]) drop() {
	if req.replies != nil {
		req.cancel()
		req.replies = nil
	}
}
