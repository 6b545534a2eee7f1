// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"net"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/tombolo-dev/tombolo/internal/host/hostpb"
)

// negotiation checks protocol compatibility with the host once per connection, before any other call.
type negotiation struct {
	own    protocolRange
	report func(host string, err error)
	dialed atomic.Uint64           // number of connections so far, which identifies the current one
	busy   chan struct{}           // held by the call that is negotiating
	done   atomic.Pointer[outcome] // the latest outcome
}

// outcome is the result of negotiating on one connection.
type outcome struct {
	connection uint64
	err        error // nil if the protocol ranges overlap
}

// count wraps dial so that each new connection invalidates the previous outcome.
func (n *negotiation) count(dial func(context.Context) (net.Conn, error)) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := dial(ctx)
		if err == nil {
			n.dialed.Add(1)
		}
		return conn, err
	}
}

// prepare negotiates before any call but Hello. It adds the node's protocol range to the call, so that the host can check it too.
func (n *negotiation) prepare(ctx context.Context, cc *grpc.ClientConn, method string) (context.Context, error) {
	if method != hostpb.HostService_Hello_FullMethodName {
		if err := n.negotiate(ctx, cc); err != nil {
			// A call that fails here never reaches gRPC, which would then not reconnect to an upgraded host.
			cc.Connect()
			return nil, err
		}
	}
	return metadata.AppendToOutgoingContext(ctx, protocolHeader, n.own.header()), nil
}

// negotiate returns the outcome for the current connection, and calls Hello if there is none yet.
func (n *negotiation) negotiate(ctx context.Context, cc *grpc.ClientConn) error {
	if done := n.current(); done != nil {
		return done.err
	}
	select {
	case n.busy <- struct{}{}:
	case <-ctx.Done():
		return status.FromContextError(ctx.Err()).Err()
	}
	defer func() { <-n.busy }()
	if done := n.current(); done != nil {
		return done.err
	}
	// Read before Hello, so that a connection dialed meanwhile is negotiated again.
	connection := n.dialed.Load()
	host, err := n.hello(ctx, cc)
	if err != nil {
		return err
	}
	done := &outcome{connection: connection}
	if skewErr := skew(n.own, host); skewErr != nil {
		done.err = status.Error(codes.Unavailable, skewErr.Error())
		n.report(host.version, skewErr)
	} else {
		n.report(host.version, nil)
	}
	n.done.Store(done)
	return done.err
}

// current returns the outcome for the current connection, or nil.
func (n *negotiation) current() *outcome {
	if done := n.done.Load(); done != nil && done.connection == n.dialed.Load() {
		return done
	}
	return nil
}

// hello requests the host's protocol range.
func (n *negotiation) hello(ctx context.Context, cc *grpc.ClientConn) (protocolRange, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	hello, err := hostpb.NewHostServiceClient(cc).Hello(ctx, &hostpb.HelloRequest{Version: n.own.version})
	if err != nil {
		return protocolRange{}, err
	}
	version := sanitizeVersion(hello.GetVersion())
	if hello.GetNewestProtocol() == 0 {
		return legacyProtocols(version), nil
	}
	return protocolRange{version: version, oldest: hello.GetOldestProtocol(), newest: hello.GetNewestProtocol()}, nil
}
