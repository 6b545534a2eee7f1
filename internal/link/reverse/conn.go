// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/hostid"
)

// Reasons for which the node closes a connection.
var (
	errReplaced     = errors.New("replaced by a newer connection from the host")
	errExpired      = errors.New("the host's certificate expired without being renewed")
	errDisconnected = errors.New("closed so that the host connects again")
	errRevoked      = errors.New("the host's certificate was revoked")
)

// conn is an accepted host connection.
type conn struct {
	*tls.Conn
	// hostID comes from Options.Check. until is the last known expiry, including renewals; only Acceptor.revalidate updates it.
	hostID string
	until  atomic.Pointer[time.Time]
	// machine is the host's own description.
	machine hostid.Machine
	// onClose is called once, when the connection is closed or aborted.
	onClose  func(*conn)
	once     sync.Once
	abortErr atomic.Pointer[error] // set by abort, returned by Read and Write
	silent   atomic.Bool
}

var _ net.Conn = (*conn)(nil)

// NotAfter returns when the host's newest certificate expires. A joined host renews its certificate without reconnecting.
func (c *conn) NotAfter() time.Time { return *c.until.Load() }

// Read reads from the connection.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	return n, c.cause(err)
}

// Write writes to the connection.
func (c *conn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.cause(err)
}

// SetSilent implements liveness.Observer.
func (c *conn) SetSilent(silent bool) { c.silent.Store(silent) }

// responsive reports whether c is a connection that is not silent. c may be nil.
func (c *conn) responsive() bool { return c != nil && !c.silent.Load() }

func (c *conn) cause(err error) error {
	if why := c.abortErr.Load(); err != nil && why != nil {
		return *why
	}
	return err
}

// Close closes the connection.
func (c *conn) Close() error {
	c.once.Do(func() { c.onClose(c) })
	return c.Conn.Close()
}

// abort closes the connection without a TLS close_notify, because the peer may be unresponsive or no longer trusted.
func (c *conn) abort(why error) {
	c.abortErr.Store(&why)
	c.once.Do(func() { c.onClose(c) })
	_ = c.NetConn().Close()
}
