// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
)

// Expose makes a TCP socket known to Watch, even below layers such as TLS or SSH. The result is no *net.TCPConn, so gRPC does not set
// its TCP_USER_TIMEOUT. probe, which may be nil, tests whether the peer's address accepts a new connection.
func Expose(conn net.Conn, probe func(context.Context) error) net.Conn {
	if tcp, ok := conn.(*net.TCPConn); ok {
		return &exposedConn{TCPConn: tcp, probe: probe}
	}
	return conn
}

type exposedConn struct {
	*net.TCPConn
	probe func(context.Context) error
	// withoutRTOMax makes a test use the fallback for older kernels.
	withoutRTOMax bool

	// unwritten is at most the part of the current call of writeJoined that has not reached the socket's Write.
	unwritten atomic.Int64
	held      *bytes.Buffer

	meter lineMeter
}

// WriteJoined is like conn.Write. If conn is TLS over a socket from Expose, the records share one system call. Calls for the same
// connection must not overlap.
func WriteJoined(conn net.Conn, p []byte) (int, error) {
	exposed, _ := conn.LocalAddr().(socketAddr)
	return exposed.conn.writeJoined(conn, p)
}

// writeJoined writes to a layer above c, which may be nil.
func (c *exposedConn) writeJoined(above net.Conn, p []byte) (int, error) {
	if c != nil {
		c.unwritten.Store(int64(len(p)))
		defer c.unwritten.Store(0)
	}
	return above.Write(p)
}

// LocalAddr returns a socketAddr.
func (c *exposedConn) LocalAddr() net.Addr { return socketAddr{Addr: c.TCPConn.LocalAddr(), conn: c} }

// socketAddr carries a socket in its local address, which is the only value that every layer above the socket passes on.
type socketAddr struct {
	net.Addr
	conn *exposedConn
}

// CongestionControl returns the TCP congestion control algorithm of the connection whose LocalAddr returned local. The result is empty
// unless that connection runs over an open socket from Expose.
func CongestionControl(local net.Addr) string {
	exposed, ok := local.(socketAddr)
	if !ok {
		return ""
	}
	return exposed.conn.congestionControl()
}

// pathEvent is the result of one check of a socket.
type pathEvent int

const (
	pathUnchanged pathEvent = iota
	// pathRecovered means that the peer's kernel acknowledges data again.
	pathRecovered
	// pathGone means that this connection gets no acknowledgment, while the peer accepts new ones or this machine has a new address.
	pathGone
)
