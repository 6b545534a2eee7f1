// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package capture

import (
	"bytes"
	"errors"
	"net"
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// listenerBuffer holds a burst of datagrams from new sockets, each of which waits while its session starts.
const listenerBuffer = 2 << 20

// receive handles the datagrams that belong to no session socket yet.
func (p *Proxy) receive(listener *net.UDPConn) {
	if raw, err := listener.SyscallConn(); err == nil { // the default size only drops more of a burst
		_ = raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, listenerBuffer)
		})
	}
	buffer, control := make([]byte, 64<<10), make([]byte, unix.CmsgSpace(unix.SizeofSockaddrInet6))
	for {
		n, controlLength, _, source, err := listener.ReadMsgUDPAddrPort(buffer, control)
		if err != nil {
			if p.survives(err) {
				continue
			}
			return
		}
		destination, ok := originalDestination(control[:controlLength])
		if !ok {
			continue
		}
		if flow := p.session(newTarget(networkpb.Protocol_PROTOCOL_UDP, source, destination)); flow != nil {
			flow.Offer(bytes.Clone(buffer[:n]))
		}
	}
}

// session returns the flow of a UDP 4-tuple, and starts one if needed. It returns nil if the datagram must be dropped.
func (p *Proxy) session(target tunnel.Target) *tunnel.Flow {
	p.mu.Lock()
	flow := p.datagrams[target]
	p.mu.Unlock()
	if flow != nil && flow.Context().Err() == nil {
		return flow
	}
	flow, err := p.open(target)
	if err != nil {
		return nil
	}
	// The session socket sends replies from the original destination, and TPROXY prefers it for the pod's further datagrams.
	var conn net.Conn
	err = p.opts.Namespace.Do(func() (err error) {
		dialer := net.Dialer{LocalAddr: net.UDPAddrFromAddrPort(target.Destination), Control: transparent}
		conn, err = dialer.DialContext(p.ctx, "udp", target.Source.String())
		return err
	})
	if err != nil {
		p.log.Warn("Failed to open a UDP session", "error", err)
		flow.Close()
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.datagrams[target] = flow
	p.running.Go(func() {
		flow.RelayUDP(conn.(*net.UDPConn)) //nolint:errcheck // the network is UDP
		// The destination may no longer be captured, but a busy client would keep its conntrack mark forever.
		if _, err := flow.Receive(); errors.Is(err, tunnel.AbortError(networkpb.Reason_REASON_UNKNOWN_DESTINATION)) {
			if err := p.opts.Namespace.Do(func() error { return router.ForgetFlow(router.UDP, target.Source, target.Destination) }); err != nil {
				p.log.Warn("Failed to delete a conntrack entry", "error", err)
			}
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.datagrams[target] == flow {
			delete(p.datagrams, target)
		}
	})
	return flow
}

func originalDestination(control []byte) (netip.AddrPort, bool) {
	messages, _ := unix.ParseSocketControlMessage(control)
	for _, message := range messages {
		address, _ := unix.ParseOrigDstAddr(&message)
		switch a := address.(type) {
		case *unix.SockaddrInet4:
			return netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port)), true //nolint:gosec // a port
		case *unix.SockaddrInet6:
			return netip.AddrPortFrom(netip.AddrFrom16(a.Addr), uint16(a.Port)), true //nolint:gosec // a port
		}
	}
	return netip.AddrPort{}, false
}
