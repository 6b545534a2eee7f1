// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package wss

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// Window is the HTTP/2 connection window of a link over WebSocket, in bytes. A proxy's sockets buffer megabytes whatever the
// TCP_NOTSENT_LOWAT of the ends, and every call would queue behind them. The value is that of SSH links, which have the same problem.
//
// A pool's host that joined at a wss:// address also limits its data to the cluster to Window. A named node's host sends without that
// limit.
const Window = 384 << 10

// frameSize fits the largest TLS record, so that each record is one frame.
const frameSize = 17 << 10

// conn is the byte stream in a WebSocket's messages.
type conn struct {
	// Conn is the socket. It provides the deadlines, and the LocalAddr in which package liveness finds it. Close sends neither a
	// close frame nor the outer close_notify, which would block during an outage.
	net.Conn
	ws *websocket.Conn

	reading, writing sync.Mutex
	message          io.Reader // nil between messages
	readErr          error     // the library panics after repeated reads of a failed connection
}

// Read reads across message boundaries.
func (c *conn) Read(p []byte) (n int, err error) {
	c.reading.Lock()
	defer c.reading.Unlock()
	for n == 0 && len(p) > 0 && c.readErr == nil {
		if c.message == nil {
			var kind int
			if kind, c.message, c.readErr = c.ws.NextReader(); c.readErr == nil && kind != websocket.BinaryMessage {
				c.readErr = errors.New("the peer sent a WebSocket text message")
			}
		} else if n, c.readErr = c.message.Read(p); errors.Is(c.readErr, io.EOF) {
			c.message, c.readErr = nil, nil
		}
	}
	if websocket.IsCloseError(c.readErr, websocket.CloseNormalClosure, websocket.CloseGoingAway, websocket.CloseAbnormalClosure) {
		c.readErr = io.EOF
	}
	return n, c.readErr
}

// Write sends p as one message.
func (c *conn) Write(p []byte) (int, error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if err := c.ws.WriteMessage(websocket.BinaryMessage, p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// carrier is the connection that the WebSocket library uses. The library resets the write deadline before each frame, which would
// erase the deadline of conn's user, so a carrier ignores it after the upgrade.
type carrier struct {
	net.Conn
	upgraded atomic.Bool
}

// SetWriteDeadline has no effect after the upgrade.
func (c *carrier) SetWriteDeadline(t time.Time) error {
	if c.upgraded.Load() {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}
