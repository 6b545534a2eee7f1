// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const sweepPeriod = time.Second

// core is what a Switch and an Edge have in common: a table, and the ports of its tunnels.
type core struct {
	budget tunnel.PacketBudget
	// receive gets the messages of a port. lose is called with the mutex held, once a port's tunnel has closed.
	receive func(from *port, message []byte, out *outbox)
	lose    func(*port)

	mu    sync.Mutex
	table table
	ports map[*tunnel.Session]*port
}

// portOf returns the port of a tunnel. It needs the mutex.
func (c *core) portOf(session *tunnel.Session) *port {
	p := c.ports[session]
	if p != nil {
		return p
	}
	p = &port{session: session}
	c.ports[session] = p
	var out outbox
	session.CarryPackets(&c.budget, func(messages [][]byte) {
		for _, message := range messages {
			c.receive(p, message, &out)
		}
		out.flush()
	})
	context.AfterFunc(session.Lifetime(), func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.ports, session)
		c.lose(p)
	})
	return p
}

// unpin is called when the flow with an entry's offer has ended. It removes an entry that has not become a connection of packets.
func (c *core) unpin(e *entry, reason networkpb.Reason) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e.pinned = false
	if reason != networkpb.Reason_REASON_PACKETS && !e.answered {
		c.table.remove(e)
	}
}

// sweepUntilDone passes the entries that have timed out to expired, without the mutex.
func (c *core) sweepUntilDone(ctx context.Context, expired func(*entry)) {
	ticker := time.NewTicker(sweepPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		for _, e := range c.sweep() {
			expired(e)
		}
	}
}

func (c *core) sweep() (expired []*entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.table.now += sweepPeriod
	for _, e := range c.table.entries {
		if c.table.now-e.addedAt > synTimeout {
			c.table.forgetSYN(e)
		}
		if !e.pinned && c.table.now-e.since > e.timeout() {
			c.table.remove(e)
			expired = append(expired, e)
		}
	}
	return expired
}

// Connections returns the number of open connections that are forwarded as packets.
func (c *core) Connections() (count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.table.entries {
		if e.phase == forwarding && e.isOpen() {
			count++
		}
	}
	return count
}

// NewGauge returns the metric of a function such as Switch.Connections.
func NewGauge(connections func() int) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tombolo_network_packet_connections", Help: "Number of open pod connections that this process forwards as packets.",
	}, func() float64 { return float64(connections()) })
}

// outbox holds the tunnels in which one goroutine has queued messages. None of its methods blocks.
type outbox struct{ sessions []*tunnel.Session }

func (o *outbox) queue(to *port, p tunnel.Packet) {
	to.session.SendPacket(p)
	if !slices.Contains(o.sessions, to.session) {
		o.sessions = append(o.sessions, to.session)
	}
}

// send queues a packet of a connection. pod is the address whose share of the bandwidth it uses.
func (o *outbox) send(to *port, e *entry, pod netip.AddrPort, p *packet) {
	o.queue(to, tunnel.Packet{Pod: pod.Addr(), Connection: e.order, IsDatagram: !e.isTCP(), IsACK: p.isACK, Data: p.message})
}

// notify queues a notice for the previous hop.
func (o *outbox) notify(e *entry, message []byte) {
	o.queue(e.up, tunnel.Packet{Pod: e.Source.Addr(), Connection: e.order, Data: message})
}

func (o *outbox) flush() {
	for _, session := range o.sessions {
		session.FlushPackets()
	}
	clear(o.sessions)
	o.sessions = o.sessions[:0]
}

// reportUnknown answers a packet that has no entry. Its sender is either toward the client, and then starts a resumption, or ignores this.
func (o *outbox) reportUnknown(to *port, unknown *packet) {
	if !unknown.isError && unknown.canBePackets() {
		o.queue(to, tunnel.Packet{Pod: unknown.Source.Addr(), Connection: 1, Data: lostNotice(unknown.Connection)})
	}
}

// Switch forwards packets between the tunnels of a node.
type Switch struct{ core }

// NewSwitch returns a Switch, whose entries end only while Run runs.
func NewSwitch() *Switch {
	s := &Switch{core{table: newTable(), ports: map[*tunnel.Session]*port{}}}
	s.receive, s.lose = s.forward, s.losePort
	return s
}

// Run removes the entries that time out, until ctx is canceled.
func (s *Switch) Run(ctx context.Context) {
	s.sweepUntilDone(ctx, func(*entry) {})
}

// Hop is an authorized flow's way through a node.
type Hop struct {
	Flow     *tunnel.Flow
	Endpoint netip.AddrPort
	// Group names the node that holds the flow's source. It is empty for the source of a gateway, which all gateways may use.
	Group string
}

// Offer returns the offer for the flow that continues h.Flow, or nil if that one must not have any.
func (s *Switch) Offer(h Hop) *tunnel.PacketOffer {
	offer, c := h.Flow.PacketOffer(), connectionOf(h.Flow.Target)
	frontend := c.Destination
	c.Destination = h.Endpoint
	if offer == nil || !c.canBePackets() || h.Endpoint != frontend && !offer.Translates || offer.Resumes() && offer.Resumed != h.Endpoint {
		return nil
	}
	e := &entry{Connection: c, frontend: frontend, group: h.Group, pinned: true, unconfirmed: h.Endpoint != frontend && !offer.Resumes()}
	bind := func(next *tunnel.Session) func(networkpb.Reason) {
		if !s.add(e, h.Flow.Session(), next) {
			return nil
		}
		return func(reason networkpb.Reason) {
			if offer.Resumes() && reason == networkpb.Reason_REASON_PACKETS {
				s.markAnswered(e)
			}
			s.unpin(e, reason)
		}
	}
	return &tunnel.PacketOffer{FirstPacket: offer.FirstPacket, Resumed: offer.Resumed, Bind: bind}
}

func (s *Switch) markAnswered(e *entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e.answered = true
}

// add enters a connection, unless another one has its addresses and ports, or there is no room.
func (s *Switch) add(e *entry, up, down *tunnel.Session) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if up == down { // a reply could not be told from a request
		return false
	}
	e.up, e.down = s.portOf(up), s.portOf(down)
	if old := s.table.entries[e.Connection]; old != nil {
		if !old.isClosed() && (old.frontend != e.frontend || old.up != e.up && e.group == "") {
			return false
		}
		s.table.remove(old)
	}
	return s.table.add(e)
}

func (s *Switch) forward(from *port, message []byte, out *outbox) {
	p, ok := parse(message)
	if !ok {
		s.handleNotice(from, message, out)
		return
	}
	if p.isSYN() {
		return
	}
	s.mu.Lock()
	e, isReply := s.table.find(from, p.Connection)
	if e == nil {
		s.mu.Unlock()
		out.reportUnknown(from, &p)
		return
	}
	s.table.track(e, &p, isReply)
	unconfirmed := e.unconfirmed
	s.mu.Unlock()
	if !isReply {
		out.send(e.down, e, e.Destination, &p)
		return
	}
	if unconfirmed {
		out.notify(e, notice(kindEndpoint, e.Connection, e.frontend))
	}
	out.send(e.up, e, e.Source, &p)
}

// handleNotice passes on the next hop's loss of a connection.
func (s *Switch) handleNotice(from *port, message []byte, out *outbox) {
	c, _, ok := parseNotice(message)
	if !ok || message[0] != kindLost {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.table.entries[c]; e != nil && e.down == from {
		s.drop(e, out)
	}
}

// drop removes an entry, and makes the opener resume its connection. It needs the mutex.
func (s *Switch) drop(e *entry, out *outbox) {
	s.table.remove(e)
	if !e.isClosed() {
		out.notify(e, lostNotice(e.Connection))
	}
}

func (s *Switch) losePort(lost *port) {
	var out outbox
	defer out.flush()
	for _, e := range s.table.entries {
		if e.up == lost {
			s.table.remove(e)
		} else if e.down == lost {
			s.drop(e, &out)
		}
	}
}

// Prune removes the connections that must be authorized again. isStale must not call the Switch.
func (s *Switch) Prune(isStale func(c Connection, frontend netip.AddrPort) bool) {
	var out outbox
	defer out.flush()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.table.entries {
		if isStale(e.Connection, e.frontend) {
			s.drop(e, &out)
		}
	}
}
