// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"net"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/util/sockopt"
)

// SourcePorts lets the UDP flows that are dialed in one network namespace keep their source ports. The zero value is ready for
// concurrent use.
type SourcePorts struct {
	mu      sync.Mutex
	holders map[Target]*Flow
}

// Connect dials the flow's destination and relays the flow, like Flow.Connect. dialer.Control must be set. If the dialer binds to a UDP
// flow's source IP, the source port is preserved too. As with kube-proxy, the flow gets another port if an open flow has the same addresses
// and ports, which happens when one socket reaches a pod through two Services.
func (s *SourcePorts) Connect(f *Flow, dialer net.Dialer) {
	local, isUDP := dialer.LocalAddr.(*net.UDPAddr)
	if !isUDP || local.AddrPort().Addr() != f.Source.Addr() || !s.acquire(f) {
		f.Connect(dialer, f.Destination)
		return
	}
	defer s.release(f)
	bound := dialer
	bound.LocalAddr = net.UDPAddrFromAddrPort(f.Source)
	bound.Control = func(network, address string, raw syscall.RawConn) error {
		err := dialer.Control(network, address, raw)
		if err != nil {
			return err
		}
		// SO_REUSEADDR is needed because the client's flows to other destinations bind the same address and port.
		return sockopt.Set(raw, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
	}
	conn, err := f.dial(bound, f.Destination)
	if errors.Is(err, unix.EADDRINUSE) {
		// The kernel has assigned the client's source port to another flow as an ephemeral port, so this flow falls back to any free port.
		conn, err = f.dial(dialer, f.Destination)
	}
	f.relay(conn, err)
}

// Holds reports whether an open flow has the addresses and ports of a target.
func (s *SourcePorts) Holds(t Target) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.holds(t)
}

func (s *SourcePorts) holds(t Target) bool {
	return s.holders[t] != nil && s.holders[t].ctx.Err() == nil
}

func (s *SourcePorts) acquire(f *Flow) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holds(f.Target) {
		return false
	}
	if s.holders == nil {
		s.holders = map[Target]*Flow{}
	}
	s.holders[f.Target] = f
	return true
}

func (s *SourcePorts) release(f *Flow) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holders[f.Target] == f {
		delete(s.holders, f.Target)
	}
}
