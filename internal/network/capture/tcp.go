// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package capture

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/florianl/go-nfqueue/v2"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/network/router"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// handshakeTimeout bounds the time from a SYN to its accepted connection. It exceeds the node's dial timeout, so it expires
	// only on a silent link. The client's next retransmission then starts another handshake.
	handshakeTimeout = 20 * time.Second
	// headerBytes covers the longest headers of IPv4 and TCP.
	headerBytes  = 120
	queueBuffer  = 8 << 20
	bindAttempts = 20
	// While the link is down, a SYN is tried again every retryPeriod, because the client's backoff grows to many seconds. retryTime ends
	// before the earliest retransmission, which must be free to get another backend.
	retryPeriod = 250 * time.Millisecond
	retryTime   = 900 * time.Millisecond
	// maxRetrying is the number of handshakes from which a SYN without a flow is dropped at once. No flow limit counts such a SYN.
	maxRetrying = 512
)

// The least size of a TCP header, and the positions of its fields.
const (
	minTCPHeader                            = 20
	sequenceOffset, sizeOffset, flagsOffset = 4, 12, 13
)

// handshake is a TCP flow whose connection the listener has not accepted yet.
type handshake struct {
	confirmed atomic.Bool
	conn      chan *net.TCPConn // has room for the connection
}

// openQueue repeats a failed attempt, because the library mistakes a SYN that arrives during the setup for the kernel's response.
func (p *Proxy) openQueue() (err error) {
	for range bindAttempts {
		if err = p.bindQueue(); err == nil {
			break
		}
	}
	return err
}

func (p *Proxy) bindQueue() error {
	// The flow limits bound the held SYNs, so one pod cannot fill the queue.
	queue, err := nfqueue.Open(&nfqueue.Config{
		NfQueue: router.Queue, MaxQueueLen: uint32(2 * tunnel.StreamLimits.Flows), //nolint:gosec // a small constant
		Copymode: nfqueue.NfQnlCopyPacket, MaxPacketLen: headerBytes,
	})
	if err != nil {
		return fmt.Errorf("opening NFQUEUE: %w", err)
	}
	// A SYN that overflows the socket is dropped, and the pod sends it again.
	_, _ = queue.Con.SetReadBuffer(queueBuffer), queue.SetOption(netlink.NoENOBUFS, true)
	err = queue.RegisterWithErrorFunc(p.ctx, func(packet nfqueue.Attribute) int {
		if packet.PacketID != nil && packet.Payload != nil {
			p.hold(heldSYN{queue: queue, id: *packet.PacketID}, *packet.Payload)
		}
		return 0
	}, func(err error) int {
		// ENOENT answers the verdict on a packet whose pod is gone.
		if errors.Is(err, unix.ENOENT) || p.survives(err) {
			return 0
		}
		return 1
	})
	if err != nil {
		queue.Close()
		return fmt.Errorf("binding NFQUEUE, which needs the kernel module nfnetlink_queue: %w", err)
	}
	p.sockets = append(p.sockets, queue)
	return nil
}

// heldSYN is a packet in the queue: a SYN, or with router.Capture.Resumes the first packet that the router sees of a connection. A verdict
// fails only if the queue is closed, which drops the packet.
type heldSYN struct {
	queue  *nfqueue.Nfqueue
	id     uint32
	first  tunnel.FirstPacket
	source netip.AddrPort
}

func (s heldSYN) approve() {
	_ = s.queue.SetVerdictWithOption(s.id, nfqueue.NfAccept, nfqueue.WithMark(router.MarkApproved))
}
func (s heldSYN) refuse() { _ = s.queue.SetVerdict(s.id, nfqueue.NfAccept) }
func (s heldSYN) drop()   { _ = s.queue.SetVerdict(s.id, nfqueue.NfDrop) }

// fail refuses a SYN only if the error is the destination's answer. After an interruption, the retransmission may find the link restored,
// a local backend or another endpoint.
func (p *Proxy) fail(s heldSYN, target tunnel.Target, err error) {
	reason, _ := errors.AsType[tunnel.AbortError](err)
	if networkpb.Reason(reason) == networkpb.Reason_REASON_PACKETS || p.isAnswered(s, target) { // the last hop has sent it
		s.drop()
		return
	}
	switch networkpb.Reason(reason) {
	case networkpb.Reason_REASON_LINK_DOWN, networkpb.Reason_REASON_TIMEOUT, networkpb.Reason_REASON_UNSPECIFIED: // the last is a process that exits
		if p.opts.Dropping != nil && isSYN(s.first) {
			p.opts.Dropping(target)
		}
		s.drop()
	case networkpb.Reason_REASON_UNREACHABLE: // a reset would suggest a live machine, as to Java's isReachable
		if isSYN(s.first) && p.opts.ICMP.RejectSYN(target, binary.BigEndian.Uint32(s.first.Header[sequenceOffset:])) {
			s.drop()
		} else {
			s.refuse()
		}
	default:
		s.refuse()
	}
}

// isAnswered reports whether a SYN belongs to an open connection of packets. The reply can overtake both the end of the flow and a
// retransmission in the queue.
func (p *Proxy) isAnswered(s heldSYN, target tunnel.Target) bool {
	return p.opts.Offer != nil && p.opts.Offer(target, s.first).IsAnswered()
}

// hold opens a flow for a SYN. It does not block.
func (p *Proxy) hold(syn heldSYN, packet []byte) {
	target, first, ok := parseSYN(packet)
	if !ok {
		syn.refuse()
		return
	}
	syn.first, syn.source = first, target.Source
	p.mu.Lock()
	defer p.mu.Unlock()
	if pending := p.handshakes[target]; pending != nil { // a retransmission
		if pending.confirmed.Load() {
			syn.approve()
		} else {
			syn.drop()
		}
		return
	}
	flow, err := p.open(target, syn.first)
	retryUntil := time.Now()
	if len(p.handshakes) < maxRetrying {
		retryUntil = retryUntil.Add(retryTime)
	}
	if err != nil && !p.mayRetry(err, retryUntil) {
		p.fail(syn, target, err)
		return
	}
	pending := &handshake{conn: make(chan *net.TCPConn, 1)}
	p.handshakes[target] = pending
	p.running.Go(func() {
		if err == nil {
			err = p.relay(syn, flow, pending)
		}
		for p.mayRetry(err, retryUntil) && backoff.Sleep(p.ctx, retryPeriod) {
			if flow, err = p.open(target, syn.first); err == nil {
				err = p.relay(syn, flow, pending)
			}
		}
		if err != nil {
			if conn := p.abandon(target, pending); conn != nil {
				reset(conn)
			}
			p.fail(syn, target, err)
		}
	})
}

func (p *Proxy) mayRetry(err error, until time.Time) bool {
	return errors.Is(err, tunnel.AbortError(networkpb.Reason_REASON_LINK_DOWN)) && time.Now().Add(retryPeriod).Before(until)
}

// relay serves a flow until it ends, and closes it. After an error, the SYN still awaits its verdict.
func (p *Proxy) relay(syn heldSYN, flow *tunnel.Flow, pending *handshake) error {
	defer flow.Close()
	conn, err := p.complete(syn, flow, pending)
	if conn != nil {
		flow.RelayTCP(conn)
	}
	return err
}

// complete approves a SYN once the node has dialed, and returns the pod's connection, or nil if none arrives.
func (p *Proxy) complete(syn heldSYN, flow *tunnel.Flow, pending *handshake) (*net.TCPConn, error) {
	expired := make(chan struct{})
	timer := time.AfterFunc(handshakeTimeout, func() { flow.Abort(networkpb.Reason_REASON_TIMEOUT); close(expired) })
	defer timer.Stop()
	if err := flow.AwaitConfirmation(); err != nil {
		return nil, err
	}
	if !isSYN(syn.first) || flow.Source != syn.source { // a hop has dialed a connection that this proxy cannot serve
		return nil, tunnel.AbortError(networkpb.Reason_REASON_RESET)
	}
	if p.opts.SharedBackends {
		p.forgetPredecessor(flow.Target)
	}
	pending.confirmed.Store(true)
	syn.approve()
	select {
	case conn := <-pending.conn:
		return conn, nil
	case <-expired:
	case <-p.ctx.Done():
	}
	return p.abandon(flow.Target, pending), nil
}

// forgetPredecessor deletes the conntrack entry of a closed connection from the same port to another address of the destination. NAT would
// avoid that entry by changing the source port, but only after TPROXY has looked for the socket, so the connection would be reset.
func (p *Proxy) forgetPredecessor(target tunnel.Target) {
	if err := p.opts.Namespace.Do(func() error { return router.ForgetClosedConnection(target.Source, target.Destination) }); err != nil {
		p.log.Warn("Failed to delete the conntrack entry of a closed connection", "error", err)
	}
}

// abandon ends a handshake, and returns its connection if that has arrived in the meantime.
func (p *Proxy) abandon(target tunnel.Target, pending *handshake) *net.TCPConn {
	p.claim(target, pending, nil)
	select {
	case conn := <-pending.conn:
		return conn
	default:
		return nil
	}
}

// claim ends the handshake of a target and passes conn to it. If only is set, no other handshake is ended.
func (p *Proxy) claim(target tunnel.Target, only *handshake, conn *net.TCPConn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	pending := p.handshakes[target]
	if pending == nil || only != nil && pending != only {
		return false
	}
	delete(p.handshakes, target)
	if conn != nil {
		pending.conn <- conn
	}
	return true
}

func (p *Proxy) accept(listener *net.TCPListener) {
	for {
		conn, err := listener.AcceptTCP()
		if err != nil {
			if p.survives(err) {
				continue
			}
			return
		}
		source, _ := conn.RemoteAddr().(*net.TCPAddr)
		destination, _ := conn.LocalAddr().(*net.TCPAddr)
		if !p.claim(newTarget(networkpb.Protocol_PROTOCOL_TCP, source.AddrPort(), destination.AddrPort()), nil, conn) {
			reset(conn)
		}
	}
}

func reset(conn *net.TCPConn) {
	_ = conn.SetLinger(0)
	conn.Close()
}

func newTarget(protocol networkpb.Protocol, source, destination netip.AddrPort) tunnel.Target {
	unmap := func(a netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()) }
	return tunnel.Target{Protocol: protocol, Source: unmap(source), Destination: unmap(destination)}
}

func isSYN(first tunnel.FirstPacket) bool {
	const syn = 0x02
	return first.Header[flagsOffset]&syn != 0
}

// parseSYN returns the target and a copy of the header of a TCP packet. It rejects IPv6 extension headers.
func parseSYN(packet []byte) (_ tunnel.Target, first tunnel.FirstPacket, ok bool) {
	var addresses, ports []byte
	switch {
	case len(packet) >= 20 && packet[0]>>4 == 4:
		addresses, ports = packet[12:20], packet[min(int(packet[0]&0xf)*4, len(packet)):]
		first.Class = packet[1]
	case len(packet) >= 40 && packet[0]>>4 == 6 && packet[6] == router.TCP:
		addresses, ports = packet[8:40], packet[40:]
		first.Class = packet[0]<<4 | packet[1]>>4
	}
	if len(ports) < minTCPHeader {
		return tunnel.Target{}, first, false
	}
	size := max(int(ports[sizeOffset]>>4)*4, minTCPHeader)
	source, _ := netip.AddrFromSlice(addresses[:len(addresses)/2])
	destination, _ := netip.AddrFromSlice(addresses[len(addresses)/2:])
	target := newTarget(networkpb.Protocol_PROTOCOL_TCP,
		netip.AddrPortFrom(source, binary.BigEndian.Uint16(ports)), netip.AddrPortFrom(destination, binary.BigEndian.Uint16(ports[2:])))
	first.Header = bytes.Clone(ports[:min(size, len(ports))])
	return target, first, true
}
