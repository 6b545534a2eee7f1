// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package inbox

import (
	"net"
	"sync"
)

// Listener is a net.Listener for the connections that Deliver receives.
type Listener struct {
	address net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	close   func()
}

// New returns a Listener that reports address as its own.
func New(address net.Addr) *Listener {
	closed := make(chan struct{})
	return &Listener{address: address, conns: make(chan net.Conn), closed: closed, close: sync.OnceFunc(func() { close(closed) })}
}

// Addr returns the address from New.
func (i *Listener) Addr() net.Addr { return i.address }

// Close unblocks Accept and Deliver. It is idempotent.
func (i *Listener) Close() error {
	i.close()
	return nil
}

// Accept waits for the next connection.
func (i *Listener) Accept() (net.Conn, error) {
	select {
	case conn := <-i.conns:
		return conn, nil
	case <-i.closed:
		return nil, net.ErrClosed
	}
}

// Deliver passes conn to Accept, or closes it if the Listener is closed.
func (i *Listener) Deliver(conn net.Conn) {
	select {
	case i.conns <- conn:
	case <-i.closed:
		_ = conn.Close()
	}
}
