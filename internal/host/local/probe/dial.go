// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"context"
	"net"
	"sync"
	"syscall"
)

// linger is SO_LINGER in seconds. With the default wait of a minute after close, a host with many probes runs out of ports.
const linger = 1

// newDialer returns a dialer for short-lived connections.
func newDialer() *net.Dialer {
	return &net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		// Best effort: the connection also works without SO_LINGER.
		return raw.Control(func(fd uintptr) {
			_ = syscall.SetsockoptLinger(int(fd), syscall.SOL_SOCKET, syscall.SO_LINGER, &syscall.Linger{Onoff: 1, Linger: linger})
		})
	}}
}

// sockets tracks the connections of one HTTP request so that close can abort them all. http.Transport would otherwise continue a
// dial after its request is canceled, for reuse by a later request.
type sockets struct {
	dialer *net.Dialer
	ctx    context.Context // bounds all dials
	cancel context.CancelFunc

	mu     sync.Mutex
	conns  []net.Conn
	closed bool
}

func newSockets(ctx context.Context) *sockets {
	s := &sockets{dialer: newDialer()}
	s.ctx, s.cancel = context.WithCancel(ctx)
	return s
}

// dial implements http.Transport.DialContext. It ignores the transport's context, which outlives the request.
func (s *sockets) dial(_ context.Context, network, address string) (net.Conn, error) {
	conn, err := s.dialer.DialContext(s.ctx, network, address)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		_ = conn.Close()
		return nil, net.ErrClosed
	}
	s.conns = append(s.conns, conn)
	return conn, nil
}

func (s *sockets) close() {
	s.cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for _, conn := range s.conns {
		_ = conn.Close() // may already be closed
	}
}
