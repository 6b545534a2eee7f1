// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"context"
	"net"
	"net/netip"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// Device is a TUN device whose packets have an offload header.
type Device interface {
	// Serve passes each packet to handle, which must not keep it, until ctx is canceled. It calls flush after each burst.
	Serve(ctx context.Context, handle func(offload, ip []byte), flush func())
	// Write drops a packet that the kernel does not take.
	Write(offload, ip []byte)
}

// Tracked is a connection that the kernel knows.
type Tracked struct {
	Connection
	// Frontend is the destination of the offer with which this edge has opened the connection, or the zero value if it has accepted it.
	Frontend netip.AddrPort
	// ClientPort is the client's own port if the connection has another source port, and otherwise zero.
	ClientPort uint16
}

// EdgeOptions configure an Edge. The functions from Adopt on are optional, and must not call the Edge.
type EdgeOptions struct {
	Device Device
	// Open starts the flows that resume connections.
	Open func(tunnel.Target) (*tunnel.Flow, error)
	// Group returns the name of the connections that share a quota with this one.
	Group func(Connection) string
	// Existing are the connections of the previous process.
	Existing []Tracked
	// Adopt makes the kernel translate an opened connection, and send its packets to the device. Without it, no node translates one.
	Adopt func(Tracked) error
	// Unknown is told of a packet from the device that has no entry, or is a SYN. Pass gets those packets, and all that cannot be forwarded.
	Unknown func(Connection)
	Pass    func(offload, ip []byte)
	// Ended is told of a connection that has timed out or cannot be resumed.
	Ended func(Tracked)
}

// Edge forwards packets between a device and tunnels.
type Edge struct {
	core
	opts    EdgeOptions
	device  *port
	resumer resumer
	// Only the device's reader uses fragments and out.
	fragments reassembler
	out       outbox
}

// NewEdge returns an Edge, which reads its device and resumes connections only while Run runs.
func NewEdge(o EdgeOptions) *Edge {
	d := &Edge{table: newTable(), ports: map[*tunnel.Session]*port{}, opts: o, device: &port{}, resumer: newResumer()}
	d.receive, d.lose = d.fromTunnel, d.losePort
	for _, c := range o.Existing {
		e := &entry{Connection: c.Connection, frontend: c.Frontend, clientPort: c.ClientPort, group: o.Group(c.Connection), answered: true, phase: orphaned}
		if c.Frontend.IsValid() {
			e.up = d.device
		} else {
			e.down = d.device
		}
		if c.canBePackets() && d.replace(e) && e.up == d.device {
			d.startResuming(e)
		}
	}
	return d
}

// Run serves until ctx is canceled. It leaves the kernel's connections as they are.
func (d *Edge) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { d.sweepUntilDone(ctx, d.expire) })
	running.Go(func() { d.resumeUntilDone(ctx, &running) })
	d.opts.Device.Serve(ctx, d.fromDevice, d.out.flush)
}

func (e *entry) tracked() Tracked {
	return Tracked{Connection: e.Connection, Frontend: e.frontend, ClientPort: e.clientPort}
}

func (d *Edge) expire(e *entry) {
	// The kernel ends a connection that this edge has opened and closed. A peer could close one only in this table.
	if d.opts.Ended != nil && e.phase != offered && (!e.isClosed() || e.up != d.device) {
		d.unlessReused(e.Connection, func() { d.opts.Ended(e.tracked()) })
	}
}

// unlessReused calls forget, unless a new connection has the addresses and ports, whose conntrack entry it would delete.
func (d *Edge) unlessReused(c Connection, forget func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.table.entries[c] == nil && d.table.entries[c.reversed()] == nil {
		forget()
	}
}

// replace enters a connection in the place of any other with its addresses and ports. It needs the mutex.
func (d *Edge) replace(e *entry) bool {
	if old := d.table.entries[e.Connection]; old != nil {
		d.table.remove(old)
	}
	return d.table.add(e)
}

// Offer returns the offer for a new flow, or nil if it must not have any. If the first packet of TCP is no SYN, the offer resumes a
// connection that the kernel has not tracked.
func (d *Edge) Offer(t tunnel.Target, first tunnel.FirstPacket) *tunnel.PacketOffer {
	c := connectionOf(t)
	switch {
	case t.IsDNS() || !c.canBePackets():
		return nil
	case c.isTCP() && first.Header[tcpFlags]&tcpSYN == 0:
		return d.offerResumed(c)
	}
	offer := &tunnel.PacketOffer{FirstPacket: first, Translates: d.opts.Adopt != nil}
	var syn *synID
	if c.isTCP() {
		syn = &synID{c, sequenceOf(first.Header)}
		offer.Answered = func() bool { return d.isAnswered(syn) }
	}
	var clientPort uint16
	if source, renumbered := d.renumber(c); renumbered {
		clientPort = c.Source.Port()
		c.Source, offer.Source = source, source
	}
	offer.Bind = func(next *tunnel.Session) func(networkpb.Reason) {
		e := &entry{Connection: c, clientPort: clientPort, phase: offered, syn: syn}
		if !d.open(e, next) {
			return nil
		}
		return func(reason networkpb.Reason) { d.unpin(e, reason) }
	}
	return offer
}

func (d *Edge) isAnswered(syn *synID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.table.offeredWith(syn)
	return e != nil && e.isOpen()
}

// renumber returns another source for a TCP connection whose addresses and ports are taken, as the kernel's NAT would. A client may use one
// port for a Service and for its endpoint. The new port is above those that Linux gives to clients.
func (d *Edge) renumber(c Connection) (source netip.AddrPort, renumbered bool) {
	const firstSpare, spares = 61000, 4536
	d.mu.Lock()
	defer d.mu.Unlock()
	if !c.isTCP() || !d.isTaken(c, 0) {
		return netip.AddrPort{}, false
	}
	own := c.Source.Port()
	for i := range uint16(spares) {
		c.Source = netip.AddrPortFrom(c.Source.Addr(), firstSpare+(own%spares+i)%spares)
		if !d.isTaken(c, own) {
			return c.Source, true
		}
	}
	return netip.AddrPort{}, false
}

// isTaken reports whether a connection from another socket of the client has these addresses and ports after NAT. It needs the mutex.
func (d *Edge) isTaken(c Connection, clientPort uint16) bool {
	old := d.table.entries[c]
	return old != nil && old.up == d.device && !old.isClosed() && (old.frontend != c.Destination || old.clientPort != clientPort)
}

func (d *Edge) offerResumed(c Connection) *tunnel.PacketOffer {
	return &tunnel.PacketOffer{Resumed: c.Destination, Bind: func(next *tunnel.Session) func(networkpb.Reason) {
		e := &entry{Connection: c, phase: resuming}
		if !d.open(e, next) {
			return nil
		}
		return func(reason networkpb.Reason) {
			if reason == networkpb.Reason_REASON_PACKETS {
				d.finishResuming(e)
			}
			d.unpin(e, reason)
		}
	}}
}

// open completes and enters a connection from the device. It returns false if there is no room, if its addresses and ports are taken, or if
// its SYN belongs to an open connection.
func (d *Edge) open(e *entry, next *tunnel.Session) bool {
	e.frontend, e.up, e.group, e.pinned = e.Destination, d.device, d.opts.Group(e.Connection), true
	d.mu.Lock()
	defer d.mu.Unlock()
	if earlier := d.table.offeredWith(e.syn); earlier != nil {
		if earlier.isOpen() { // a second Adopt would reset the client's connection
			return false
		}
		d.table.remove(earlier)
	}
	if d.isTaken(e.Connection, e.clientPort) {
		return false
	}
	e.down = d.portOf(next)
	return d.replace(e)
}

// Connect serves an authorized flow as packets if it can, and otherwise like ports.Connect. Two UDP sessions of one socket can lead to the
// same endpoint. The second one is then a flow from another port. A nil Edge resumes nothing, and dials the rest.
func (d *Edge) Connect(flow *tunnel.Flow, ports *tunnel.SourcePorts, dialer net.Dialer) {
	switch {
	case d == nil && flow.PacketOffer().Resumes():
		flow.Confirm() // the opener takes this as the answer of a hop that has only flows
		<-flow.Context().Done()
	case d == nil || ports.Holds(flow.Target):
		ports.Connect(flow, dialer)
	case d.Accept(flow):
	case d.yield(connectionOf(flow.Target)):
		ports.Connect(flow, dialer)
	default:
		flow.Connect(dialer, flow.Destination)
	}
}

// Accept serves an authorized flow as packets if it has an offer, and reports whether it did. For UDP, it returns when the flow ends.
func (d *Edge) Accept(flow *tunnel.Flow) bool {
	offer, c := flow.PacketOffer(), connectionOf(flow.Target)
	if offer == nil || !c.canBePackets() {
		return false
	}
	syn, hasSYN := buildSYN(c, offer.Class, offer.Header)
	if c.isTCP() && !hasSYN && !offer.Resumes() {
		return false
	}
	e := d.accept(c, flow.Session(), offer.Resumes())
	switch {
	case e == nil && offer.Resumes():
		flow.Abort(networkpb.Reason_REASON_FLOW_LIMIT)
		return true
	case e == nil:
		return false
	case offer.Resumes():
	case c.isTCP():
		syn.toKernel(d.opts.Device.Write)
	default:
		d.writeDatagrams(flow, c)
	}
	flow.Abort(networkpb.Reason_REASON_PACKETS)
	d.unpin(e, networkpb.Reason_REASON_PACKETS)
	return true
}

// yield reports whether a flow can have a connection's addresses and ports. It removes the entry of a UDP session that has lost its tunnel.
func (d *Edge) yield(c Connection) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.table.entries[c]
	if e != nil && e.phase == orphaned && !e.isTCP() {
		d.table.remove(e)
		return true
	}
	return e == nil
}

// accept returns a new entry of a connection to the device, or nil if there is no room.
func (d *Edge) accept(c Connection, previous *tunnel.Session, exists bool) *entry {
	e := &entry{Connection: c, down: d.device, group: d.opts.Group(c), answered: exists, pinned: true}
	d.mu.Lock()
	defer d.mu.Unlock()
	e.up = d.portOf(previous)
	if !d.replace(e) {
		return nil
	}
	return e
}

func (d *Edge) writeDatagrams(flow *tunnel.Flow, c Connection) {
	flow.Confirm()
	for {
		data, err := flow.Receive()
		if err != nil {
			return
		}
		if p, ok := buildDatagram(c, flow.PacketOffer().Class, data); ok {
			p.toKernel(d.opts.Device.Write)
		}
	}
}

func (d *Edge) fromDevice(offload, ip []byte) {
	if f, ok := parseFragment(ip); ok {
		ip = d.fragments.add(f)
		if ip == nil {
			return
		}
	}
	p, valid := fromKernel(offload, ip)
	if valid && d.sendKnown(&p) {
		return
	}
	networkpb.RecyclePacket(p.message)
	if valid && !p.isError && d.opts.Unknown != nil {
		d.unlessReused(p.Connection, func() { d.opts.Unknown(p.Connection) })
	}
	if d.opts.Pass != nil {
		d.opts.Pass(offload, ip)
	}
}

// sendKnown forwards or drops a packet from the device, and reports whether it has an entry.
func (d *Edge) sendKnown(p *packet) bool {
	d.mu.Lock()
	e, isReply := d.table.find(d.device, p.Connection)
	switch {
	case e == nil:
		d.mu.Unlock()
		return false
	case p.isSYN():
		// A retransmission can cross the reply, and another CPU can deliver the client's ACK before it. Any other SYN is from a new
		// connection that has the same port.
		crossed := !isReply && e.syn != nil && e.syn.sequence == sequenceOf(p.ip()[p.transport:]) && !e.isClosed()
		if !crossed {
			d.table.remove(e)
		}
		d.mu.Unlock()
		return crossed
	case e.phase != forwarding:
		d.mu.Unlock()
		return true
	}
	d.table.track(e, p, isReply)
	to := e.down
	if isReply {
		to = e.up
	}
	d.mu.Unlock()
	d.out.send(to, e, p.Source, p)
	return true
}

func (d *Edge) fromTunnel(from *port, message []byte, out *outbox) {
	defer networkpb.RecyclePacket(message)
	p, ok := parse(message)
	if !ok {
		d.handleNotice(from, message)
		return
	}
	if p.isSYN() {
		return
	}
	d.mu.Lock()
	e, isReply := d.table.find(from, p.Connection)
	if e == nil {
		d.mu.Unlock()
		out.reportUnknown(from, &p)
		return
	}
	isFirst := e.phase == offered
	if isFirst {
		e.phase = forwarding
	}
	d.table.track(e, &p, isReply)
	d.mu.Unlock()
	if isFirst && d.opts.Adopt != nil && d.opts.Adopt(e.tracked()) != nil {
		d.mu.Lock()
		d.table.remove(e)
		d.mu.Unlock()
		return
	}
	p.toKernel(d.opts.Device.Write)
}

func (d *Edge) handleNotice(from *port, message []byte) {
	c, frontend, ok := parseNotice(message)
	if !ok {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	switch message[0] {
	case kindLost:
		if e := d.table.entries[c]; e != nil && e.down == from && e.phase == forwarding {
			d.startResuming(e)
		}
		// If two UDP peers have started at once, this edge may have only the accepted session. Its next datagram then opens one.
		if e := d.table.entries[c.reversed()]; e != nil && e.up == from && !e.isTCP() && !e.pinned {
			d.table.remove(e)
		}
	case kindEndpoint:
		e := d.table.entries[Connection{Protocol: c.Protocol, Source: c.Source, Destination: frontend}]
		if e != nil && e.down == from && e.phase == offered && d.opts.Adopt != nil {
			translated := &entry{Connection: c, frontend: frontend, clientPort: e.clientPort, up: e.up, down: e.down, group: e.group, phase: offered, syn: e.syn}
			d.table.remove(e)
			d.replace(translated)
		}
	}
}

func (d *Edge) losePort(lost *port) {
	for _, e := range d.table.entries {
		switch {
		case e.up == lost:
			setPort(&e.up, nil)
			e.phase, e.since = orphaned, d.table.now
		case e.down != lost:
		case e.phase == forwarding:
			d.startResuming(e)
		case e.phase == resuming:
			setPort(&e.down, nil)
		default:
			d.table.remove(e)
		}
	}
	wakeup.Send(d.resumer.wake)
}
