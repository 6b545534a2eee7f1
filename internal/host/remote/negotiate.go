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
	"github.com/tombolo-dev/tombolo/internal/host/remote/internal/fencing"
)

// negotiation checks the host's protocol range and release once per connection, before any other call.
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
	err        error          // nil if the protocol ranges overlap
	outdated   *OutdatedError // nil if the node supports the host's release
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

// negotiatingKey marks the context of the negotiation's own calls.
type negotiatingKey struct{}

// prepare negotiates before any call but Hello. It adds the node's protocol range to the call, so that the host can check it too.
func (n *negotiation) prepare(ctx context.Context, cc *grpc.ClientConn, method string) (context.Context, error) {
	ctx = metadata.AppendToOutgoingContext(ctx, protocolHeader, n.own.header())
	if ctx.Value(negotiatingKey{}) != nil {
		return fencing.Anonymous(ctx), nil
	}
	if method == hostpb.HostService_Hello_FullMethodName {
		return ctx, nil
	}
	if err := n.admit(ctx, cc, method); err != nil {
		// A call that fails here never reaches gRPC, which would then not reconnect to an upgraded host.
		cc.Connect()
		return nil, err
	}
	return ctx, nil
}

// admit returns nil if the host of the current connection can take the call.
func (n *negotiation) admit(ctx context.Context, cc *grpc.ClientConn, method string) error {
	done, err := n.negotiate(ctx, cc)
	switch {
	case err != nil:
		return err
	case done.outdated != nil:
		return admitOutdated(done.outdated, method)
	}
	return done.err
}

// negotiate returns the outcome for the current connection, and calls the host if there is none yet.
func (n *negotiation) negotiate(ctx context.Context, cc *grpc.ClientConn) (*outcome, error) {
	if done := n.current(); done != nil {
		return done, nil
	}
	select {
	case n.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	defer func() { <-n.busy }()
	if done := n.current(); done != nil {
		return done, nil
	}
	done, err := n.ask(ctx, hostpb.NewHostServiceClient(cc))
	if err != nil {
		return nil, err
	}
	n.done.Store(done)
	return done, nil
}

// current returns the outcome for the current connection, or nil.
func (n *negotiation) current() *outcome {
	if done := n.done.Load(); done != nil && done.connection == n.dialed.Load() {
		return done
	}
	return nil
}

// ask compares the host's protocol range and release with the node's, and reports the result.
func (n *negotiation) ask(ctx context.Context, host hostpb.HostServiceClient) (*outcome, error) {
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, negotiatingKey{}, true), callTimeout)
	defer cancel()
	// Read before Hello, so that a connection dialed meanwhile is negotiated again.
	done := &outcome{connection: n.dialed.Load()}
	hello, err := host.Hello(ctx, &hostpb.HelloRequest{Version: n.own.version})
	if err != nil {
		return nil, err
	}
	version := sanitizeVersion(hello.GetVersion())
	if skewErr := skew(n.own, protocolRange{version, hello.GetOldestProtocol(), hello.GetNewestProtocol()}); skewErr != nil {
		done.err = status.Error(codes.Unavailable, skewErr.Error())
		n.report(version, skewErr)
		return done, nil
	}
	if isOutdated(hello) {
		done.outdated = &OutdatedError{Version: version}
		n.report(version, done.outdated)
		return done, nil
	}
	n.report(version, nil)
	return done, nil
}
