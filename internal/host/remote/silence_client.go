// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/tombolo-dev/tombolo/internal/protocol/calllimit"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

// clientWatch watches the connections of one ClientConn.
type clientWatch struct {
	timeout    time.Duration
	superseded func() bool
	silence    *silence      // of the newest connection
	dialed     atomic.Uint64 // number of connections so far, which identifies the newest one
}

// watch wraps dial so that each connection is watched.
func (w *clientWatch) watch(dial func(context.Context) (net.Conn, error)) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		id := w.dialed.Add(1)
		w.silence.set(false)
		return liveness.Watch(conn, liveness.Options{Timeout: w.timeout, Superseded: w.superseded, OnSilence: func(silent bool) {
			if w.dialed.Load() == id { // an older connection may still be draining
				w.silence.set(silent)
			}
		}}), nil
	}
}

// options announce the timeout to the host, and fail calls while the connection is silent.
func (w *clientWatch) options() []grpc.DialOption {
	timeout := w.timeout.String()
	return append(beforeCall(func(ctx context.Context, _ *grpc.ClientConn, _ string) (context.Context, error) {
		if w.silence.current().Err() != nil {
			return nil, errSilent
		}
		return metadata.AppendToOutgoingContext(ctx, timeoutHeader, timeout), nil
	}), grpc.WithChainUnaryInterceptor(w.unary), grpc.WithChainStreamInterceptor(w.stream))
}

func (w *clientWatch) unary(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	ctx, release := w.silence.bind(ctx)
	defer release()
	return silenced(ctx, invoke(ctx, method, req, reply, cc, opts...))
}

func (w *clientWatch) stream(ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	if streamLimit(method).SurvivesSilence || slices.Contains(opts, grpc.CallOption(calllimit.SurviveSilence{})) {
		return open(ctx, desc, cc, method, opts...)
	}
	ctx, release := w.silence.bind(ctx)
	stream, err := open(ctx, desc, cc, method, append(slices.Clip(opts), grpc.OnFinish(func(error) { release() }))...)
	if err != nil {
		release()
		return nil, silenced(ctx, err)
	}
	return silencedStream{ClientStream: stream, ctx: ctx}, nil
}

// silencedStream is a stream whose context comes from silence.bind.
type silencedStream struct {
	grpc.ClientStream
	ctx context.Context
}

// RecvMsg receives a message. It is the method that returns a stream's status.
func (s silencedStream) RecvMsg(m any) error { return silenced(s.ctx, s.ClientStream.RecvMsg(m)) }
