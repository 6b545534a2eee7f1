// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stdio

import (
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/link/sshdial"
)

// Options configures Listen.
type Options struct {
	// Version is the version of this binary, which the greeting reports to the node.
	Version string
	// Ended is called once, when the connection is closed.
	Ended func()
}

// listener returns one connection, and then blocks until it is closed.
type listener struct {
	conn   chan net.Conn
	closed chan struct{}
	once   sync.Once
}

// Listen writes the greeting to out and returns a listener whose only connection reads from in and writes to out.
func Listen(in io.Reader, out io.Writer, o Options) (net.Listener, error) {
	raw, err := newConn(in, out, o.Ended)
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(raw, sshdial.Greeting(o.Version)); err != nil {
		return nil, fmt.Errorf("sending the greeting to the node: %w", err)
	}
	l := &listener{conn: make(chan net.Conn, 1), closed: make(chan struct{})}
	l.conn <- raw
	return l, nil
}

// Accept returns the connection to the first caller.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conn:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close unblocks Accept. It does not close the connection.
func (l *listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr returns "stdio".
func (l *listener) Addr() net.Addr { return addr{} }
