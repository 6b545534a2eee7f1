// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

// watchingCredentials watch each connection after its handshake.
type watchingCredentials struct {
	credentials.TransportCredentials
	superseded func() bool
}

// ServerHandshake performs the handshake. The connection is not kept through silence until its node announces a timeout.
func (w watchingCredentials) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secured, info, err := w.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		return nil, nil, err
	}
	c := &servedConn{silence: newSilence()}
	c.Conn = liveness.Watch(secured, liveness.Options{Timeout: liveness.SilentAfter, OnSilence: c.silence.set, Superseded: w.superseded})
	return c, info, nil
}

// Clone returns a copy.
func (w watchingCredentials) Clone() credentials.TransportCredentials {
	return watchingCredentials{TransportCredentials: w.TransportCredentials.Clone(), superseded: w.superseded}
}

// servedConn is a client's connection to a Server.
type servedConn struct {
	*liveness.Conn
	silence *silence
}

// LocalAddr returns a servedAddr.
func (c *servedConn) LocalAddr() net.Addr { return servedAddr{Addr: c.Conn.LocalAddr(), conn: c} }

// servedAddr carries a connection to its calls, to which gRPC passes only the addresses.
type servedAddr struct {
	net.Addr
	conn *servedConn
}

// connOf returns a call's connection, or nil for a call that did not arrive on one.
func connOf(ctx context.Context) *servedConn {
	var local servedAddr
	if from, ok := peer.FromContext(ctx); ok {
		local, _ = from.LocalAddr.(servedAddr)
	}
	return local.conn
}

// observeLink applies the timeout that a call announces to the call's connection, and returns that connection's silence.
func observeLink(ctx context.Context) *silence {
	conn := connOf(ctx)
	if conn == nil {
		return newSilence()
	}
	for _, text := range metadata.ValueFromIncomingContext(ctx, timeoutHeader) {
		if timeout, err := time.ParseDuration(text); err == nil {
			conn.SetTimeout(liveness.ClampTimeout(timeout))
		}
	}
	return conn.silence
}
