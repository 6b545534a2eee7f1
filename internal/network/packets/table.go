// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"net/netip"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// The size of a table. A gateway's is at most half of the least conntrack table that kube-proxy sets up.
const (
	maxTCP = 48 << 10
	maxUDP = 16 << 10
)

// The times after a connection's last packet at which its entry ends. The first three exceed those that kube-proxy and the kernel set for conntrack.
const (
	establishedTimeout = 25 * time.Hour
	halfClosedTimeout  = 61 * time.Minute
	udpTimeout         = 185 * time.Second
	unansweredTimeout  = 30 * time.Second
	closedTimeout      = 5 * time.Second
	// orphanTimeout counts from the loss of a tunnel instead. TCP gives up after about as long.
	orphanTimeout = 15 * time.Minute
)

// synTimeout is how long an equal SYN counts as a retransmission. A small device can use the same port and sequence number after each boot.
const synTimeout = time.Minute

// port is a tunnel, or the device of an edge if session is nil.
type port struct{ session *tunnel.Session }

// phase is the state of an entry.
type phase uint8

const (
	// forwarding passes the packets of both directions.
	forwarding phase = iota
	// offered is an opener's phase until the first reply. The client's packets still belong to the flow.
	offered
	// resuming is an opener's phase after the loss of the next hop, and orphaned an acceptor's after that of the previous one.
	resuming
	orphaned
)

// synID is the same for a SYN and its retransmissions. Its Connection has the addresses and ports before NAT.
type synID struct {
	Connection
	sequence uint32
}

// entry is a connection in a table.
type entry struct {
	// Connection leads from the client to the endpoint. frontend is the destination that the client has dialed.
	Connection
	frontend netip.AddrPort
	// clientPort is Tracked.ClientPort.
	clientPort uint16
	// up is the port toward the client, and down that toward the endpoint. The port of a lost tunnel is nil.
	up, down *port
	group    string
	// order is tunnel.Packet.Connection.
	order uint64
	// since is the table's time of the last packet, or of the loss of a tunnel.
	since time.Duration
	phase phase
	// answered is set by the first reply. pinned keeps the entry while the flow with its offer is open.
	answered, pinned bool
	// unconfirmed is set until a packet of the client shows that it has the first reply. Only a node that has selected the endpoint
	// sets it.
	unconfirmed             bool
	finUp, finDown, isReset bool
	// refusals counts the refused attempts since the loss of the next hop.
	refusals int
	// syn is set for synTimeout after addedAt, if this edge has offered the connection's SYN.
	syn     *synID
	addedAt time.Duration
}

func (e *entry) isClosed() bool { return e.isReset || e.finUp && e.finDown }

// isOpen reports whether a connection has had a reply, and has not ended.
func (e *entry) isOpen() bool { return e.answered && !e.isClosed() }

func (e *entry) timeout() time.Duration {
	switch {
	case e.isClosed():
		return closedTimeout
	case e.isTCP() && (e.phase == resuming || e.phase == orphaned):
		return orphanTimeout
	case !e.answered || e.phase == orphaned:
		return unansweredTimeout
	case !e.isTCP():
		return udpTimeout
	case e.finUp || e.finDown:
		return halfClosedTimeout
	}
	return establishedTimeout
}

// table holds the entries within their quotas. It has no effects, except that it counts each tunnel's connections.
type table struct {
	entries  map[Connection]*entry
	bySYN    map[synID]*entry
	tcp, udp quota
	// now advances with each sweep.
	now    time.Duration
	serial uint64
}

func newTable() table {
	return table{entries: map[Connection]*entry{}, bySYN: map[synID]*entry{}, tcp: newQuota(maxTCP), udp: newQuota(maxUDP)}
}

// find returns the entry of a packet that has arrived at a port, or nil.
func (t *table) find(from *port, c Connection) (e *entry, isReply bool) {
	request := t.entries[c]
	if request != nil && request.up == from && request.phase != offered {
		return request, false
	}
	if reply := t.entries[c.reversed()]; reply != nil && reply.down == from {
		return reply, true
	}
	return nil, false
}

// track records a packet that is forwarded.
func (t *table) track(e *entry, p *packet, isReply bool) {
	if !e.answered {
		e.answered = t.answers(e, p, isReply)
	}
	if p.isError || e.isClosed() {
		return
	}
	e.since = t.now
	e.isReset = e.isReset || p.flags&tcpRST != 0
	if isReply {
		e.finDown = e.finDown || p.flags&tcpFIN != 0
	} else {
		e.finUp = e.finUp || p.flags&tcpFIN != 0
		e.unconfirmed = false
	}
}

// answers reports whether a packet shows that a connection has a peer. An ICMP error ends a TCP attempt without any FIN or RST. Two UDP peers
// that start at once have one entry each, and the packets of both count as requests.
func (t *table) answers(e *entry, p *packet, isReply bool) bool {
	if e.isTCP() {
		return isReply && !p.isError
	}
	return isReply || t.entries[e.reversed()] != nil
}

func (t *table) quotaOf(e *entry) *quota {
	if e.isTCP() {
		return &t.tcp
	}
	return &t.udp
}

// add enters a connection that the table lacks, and reports whether its quota had room.
func (t *table) add(e *entry) bool {
	if !t.quotaOf(e).take(e.group, e.Source.Addr()) {
		return false
	}
	const orders = 1<<21 - 1 // three bytes on the wire
	t.serial++
	e.order, e.since, e.addedAt = 1+t.serial%orders, t.now, t.now
	t.entries[e.Connection] = e
	if e.syn != nil {
		t.bySYN[*e.syn] = e
	}
	e.up.count(1)
	e.down.count(1)
	return true
}

// offeredWith returns the entry of an earlier transmission of a SYN, or nil. syn may be nil.
func (t *table) offeredWith(syn *synID) *entry {
	if syn == nil {
		return nil
	}
	return t.bySYN[*syn]
}

func (t *table) forgetSYN(e *entry) {
	if e.syn != nil {
		delete(t.bySYN, *e.syn)
		e.syn = nil
	}
}

func (t *table) has(e *entry) bool { return t.entries[e.Connection] == e }

// remove ignores an entry that the table no longer has.
func (t *table) remove(e *entry) {
	if !t.has(e) {
		return
	}
	delete(t.entries, e.Connection)
	t.forgetSYN(e)
	t.quotaOf(e).release(e.group, e.Source.Addr())
	e.up.count(-1)
	e.down.count(-1)
}

// setPort changes one of an entry's ports.
func setPort(field **port, to *port) {
	(*field).count(-1)
	to.count(1)
	*field = to
}

func (p *port) count(change int) {
	if p != nil && p.session != nil {
		p.session.CountConnections(change)
	}
}

// quota shares a number of entries between groups of sources, and between the sources.
type quota struct {
	free     int
	byGroup  map[string]int
	bySource map[netip.Addr]int
}

func newQuota(size int) quota {
	return quota{free: size, byGroup: map[string]int{}, bySource: map[netip.Addr]int{}}
}

// take gives one source at most half of the entries, and one group two thirds.
func (q *quota) take(group string, source netip.Addr) bool {
	if q.byGroup[group]+q.bySource[source] >= 2*q.free {
		return false
	}
	q.free--
	q.byGroup[group]++
	q.bySource[source]++
	return true
}

func (q *quota) release(group string, source netip.Addr) {
	q.free++
	decrement(q.byGroup, group)
	decrement(q.bySource, source)
}

func decrement[K comparable](counts map[K]int, key K) {
	counts[key]--
	if counts[key] == 0 {
		delete(counts, key)
	}
}
