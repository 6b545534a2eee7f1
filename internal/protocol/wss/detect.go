// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package wss

import (
	"bytes"
	"io"
	"net"
	"strings"
	"sync/atomic"

	"github.com/gorilla/websocket"

	"github.com/tombolo-dev/tombolo/internal/util/inbox"
)

// methodInitials are the first bytes of GET, HEAD and OPTIONS. A TLS connection starts with 0x16.
const methodInitials = "GHO"

// acceptedConn is a connection whose protocol is unknown until its first Read or Write.
type acceptedConn struct {
	net.Conn
	stream func() (io.ReadWriter, error)
	// detached is true once the HTTP server owns the socket.
	webSocket, detached atomic.Bool
}

// detect reads the first byte, and returns the stream that the connection carries.
func (c *acceptedConn) detect(server *inbox.Listener) (io.ReadWriter, error) {
	first := make([]byte, 1)
	if _, err := io.ReadFull(c.Conn, first); err != nil {
		return nil, err
	}
	replay := replayConn{Conn: c.Conn, reader: io.MultiReader(bytes.NewReader(first), c.Conn)}
	if !strings.Contains(methodInitials, string(first)) {
		return replay, nil
	}
	request := &httpConn{Conn: replay, accepted: c, decision: make(chan *websocket.Conn, 1)}
	server.Deliver(request)
	ws := <-request.decision
	if ws == nil {
		return nil, io.EOF
	}
	c.webSocket.Store(true)
	return &conn{Conn: c.Conn, ws: ws}, nil
}

// Read reads from the stream.
func (c *acceptedConn) Read(p []byte) (int, error) {
	stream, err := c.stream()
	if err != nil {
		return 0, err
	}
	return stream.Read(p)
}

// Write writes to the stream.
func (c *acceptedConn) Write(p []byte) (int, error) {
	stream, err := c.stream()
	if err != nil {
		return 0, err
	}
	return stream.Write(p)
}

// Close closes the socket, unless the HTTP server owns it.
func (c *acceptedConn) Close() error {
	if c.detached.Load() {
		return nil
	}
	return c.Conn.Close()
}

// IsDetached reports whether conn is an accepted connection with a plain HTTP request, which the listener's handler serves.
func IsDetached(conn net.Conn) bool {
	accepted, ok := conn.(*acceptedConn)
	return ok && accepted.detached.Load()
}

// NetConn returns the socket.
func (c *acceptedConn) NetConn() net.Conn { return c.Conn }

// RemoteAddr returns the address of the TCP peer, for IsIngress.
func (c *acceptedConn) RemoteAddr() net.Addr {
	return peerAddr{Addr: c.Conn.RemoteAddr(), webSocket: &c.webSocket}
}

// peerAddr carries a connection's protocol through the layers above it.
type peerAddr struct {
	net.Addr
	webSocket *atomic.Bool
}

// IsIngress reports whether addr is the RemoteAddr of an accepted connection that was upgraded to WebSocket.
func IsIngress(addr net.Addr) bool {
	peer, ok := addr.(peerAddr)
	return ok && peer.webSocket.Load()
}

// replayConn reads from reader, which repeats the first byte.
type replayConn struct {
	net.Conn
	reader io.Reader
}

// Read reads from reader.
func (c replayConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// httpConn is the HTTP server's side of an acceptedConn.
type httpConn struct {
	carrier
	accepted *acceptedConn
	decision chan *websocket.Conn
	release  atomic.Pointer[func()]
}

// decide passes the WebSocket to detect, or nil if there will be none. Only the first call counts.
func (c *httpConn) decide(ws *websocket.Conn) {
	select {
	case c.decision <- ws:
	default:
	}
}

// Close closes the socket.
func (c *httpConn) Close() error {
	if release := c.release.Load(); release != nil {
		(*release)()
	}
	c.decide(nil)
	return c.Conn.Close()
}
