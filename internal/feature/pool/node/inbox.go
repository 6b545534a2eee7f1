// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net"
	"sync"
)

// inbox is a net.Listener for connections that the router has already accepted.
type inbox struct {
	address net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	close   func()
}

func newInbox(address net.Addr) *inbox {
	closed := make(chan struct{})
	return &inbox{address: address, conns: make(chan net.Conn), closed: closed, close: sync.OnceFunc(func() { close(closed) })}
}

func (i *inbox) Addr() net.Addr { return i.address }

func (i *inbox) Close() error {
	i.close()
	return nil
}

func (i *inbox) Accept() (net.Conn, error) {
	select {
	case conn := <-i.conns:
		return conn, nil
	case <-i.closed:
		return nil, net.ErrClosed
	}
}

// deliver passes conn to Accept, or closes it if the inbox is closed.
func (i *inbox) deliver(conn net.Conn) {
	select {
	case i.conns <- conn:
	case <-i.closed:
		_ = conn.Close()
	}
}
