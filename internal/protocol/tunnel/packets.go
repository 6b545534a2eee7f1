// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	// packetMemory is what the send queues of a PacketBudget hold. One connection gets two fifths, which is more than Linux's largest send
	// buffer.
	packetMemory = 16 << 20
	// smallPacket is like smallFrame. A transfer's packets can be as short as the least MTU.
	smallPacket = 1 << 10
	// Beside crowdedQueues other connections of its pod, a connection sends minPacketRun bytes at a time on a lane.
	crowdedQueues = 4
	minPacketRun  = 4 << 10
	// reservedPacketBytes is what a Session may always queue, whatever the others hold.
	reservedPacketBytes = 128 << 10
	// maxDatagramQueue holds as many bytes as a flow's backlog, in buffers that may be half empty.
	maxDatagramQueue = 2 * maxDatagramBacklog
	// maxUndelivered limits the received packets that wait while another carrier's goroutine delivers earlier ones.
	maxUndelivered = maxSpanBytes
	// A TCP connection whose packets have waited for congestedDelay loses one of them per that delay, which slows its sender. A shorter delay
	// would do that whenever a carrier retransmits. No packet waits much longer than maxPacketDelay behind those of its own connection.
	// Neither applies below congestedBytes, where a loss would cost the sender a timeout.
	congestedBytes = 128 << 10
	congestedDelay = time.Second
	maxPacketDelay = 3 * time.Second
)

// PacketBudget is the memory for the unsent packets of any number of Sessions. The zero value is ready for concurrent use.
type PacketBudget struct {
	used atomic.Int64
	// byHost maps Options.Host to an *atomic.Int64, because one host can have several Sessions.
	byHost sync.Map
}

// shareOf returns the counter of a host's packets, or a new one if the host has no name.
func (b *PacketBudget) shareOf(host string) *atomic.Int64 {
	if host == "" {
		return &atomic.Int64{}
	}
	share, _ := b.byHost.LoadOrStore(host, &atomic.Int64{})
	return share.(*atomic.Int64) //nolint:errcheck // the map holds only this type
}

// Packet is a message of package packets.
type Packet struct {
	// Pod is the address whose share of the bandwidth the packet uses.
	Pod netip.Addr
	// Connection is not zero. The packets of one connection arrive in order, except for IsACK.
	Connection uint64
	// IsDatagram is set for UDP, whose sender may repeat nothing. Its queue holds a burst however long that takes, and no more.
	IsDatagram bool
	// IsACK is set for a TCP packet that only acknowledges. It waits for no other packet, because a later one makes up for its delay.
	IsACK bool
	// Data is from networkpb.NewPacket.
	Data []byte
}

// packetState is the part of a Session that concerns packets. The Session's mutex guards it, except for connections.
type packetState struct {
	receive func([][]byte) // nil until CarryPackets
	// undelivered holds the received packets while one goroutine, which has set delivering, passes earlier ones to receive.
	undelivered, spare   [][]byte
	undeliveredBytes     int
	delivering, flushDue bool
	connections          atomic.Int64
}

// CarryPackets makes the Session pass the peer's packets to receive, which owns them but not their list, and must not block. Its calls do
// not overlap.
func (s *Session) CarryPackets(budget *PacketBudget, receive func([][]byte)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.packets.receive = receive
	s.out.budget, s.out.share = budget, budget.shareOf(s.opts.Host)
}

// Lifetime is canceled when the Session closes.
func (s *Session) Lifetime() context.Context { return s.lifetime }

// CountConnections changes the number of connections whose packets the Session carries.
func (s *Session) CountConnections(change int) { s.packets.connections.Add(int64(change)) }

// HasConnections reports whether that number is above zero.
func (s *Session) HasConnections() bool { return s.packets.connections.Load() > 0 }

// SendPacket queues or drops a packet, and takes ownership of its data. It must follow CarryPackets, and FlushPackets must follow it.
func (s *Session) SendPacket(p Packet) {
	now := s.opts.Clock.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.idleSweeps = 0
	s.opts.Metrics.sent.Add(float64(len(p.Data)))
	s.opts.Metrics.droppedPackets(s.out.enqueuePacket(p, now))
}

// FlushPackets starts to send the queued packets. One call for many packets saves a wake-up and a system call for each, at every hop.
func (s *Session) FlushPackets() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.packets.delivering { // more replies will follow
		s.packets.flushDue = true
		return
	}
	s.out.signal()
}

// bufferPacket keeps a packet of the peer for deliverPackets.
func (s *Session) bufferPacket(data []byte) {
	p := &s.packets
	if p.receive == nil || p.undeliveredBytes > maxUndelivered {
		s.opts.Metrics.droppedPackets(1)
		return
	}
	s.idleSweeps = 0
	s.opts.Metrics.received.Add(float64(len(data)))
	p.undelivered = append(p.undelivered, data)
	p.undeliveredBytes += cost(data)
}

// deliverPackets passes on the buffered packets, unless another goroutine does. It releases the mutex meanwhile.
func (s *Session) deliverPackets() {
	p := &s.packets
	if p.delivering {
		return
	}
	p.delivering = true
	for len(p.undelivered) > 0 {
		batch := p.undelivered
		p.undelivered, p.undeliveredBytes = p.spare, 0
		s.mu.Unlock()
		p.receive(batch)
		clear(batch)
		s.mu.Lock()
		p.spare = batch[:0]
		if p.flushDue {
			p.flushDue = false
			s.out.signal()
		}
	}
	p.delivering = false
}

// packetQueue holds the unsent packets of one connection. It exists only while there are any.
type packetQueue struct {
	connection uint64
	pod        *pod
	bulk       []queuedPacket
	// bytes includes the packets in the scheduler's priority queue, of which urgent counts the ordered ones. The bulk packets wait for those.
	bytes, urgent int
	droppedAt     time.Time
}

type queuedPacket struct {
	frame    *networkpb.Frame
	queuedAt time.Time
}

// packetCost is the memory of a queued packet.
func packetCost(frame *networkpb.Frame) int { return cap(frame.GetPacket()) + 2*frameOverhead }

// enqueuePacket returns how many packets it has dropped. A connection, its pod and its host together use at most twice the free memory,
// so each of them leaves room for others.
func (s *scheduler) enqueuePacket(p Packet, now time.Time) (dropped int) {
	q := s.queues[p.Connection]
	if q == nil {
		q = &packetQueue{connection: p.Connection, pod: s.join(p.Pod)}
		s.queues[p.Connection] = q
	}
	if !p.IsDatagram {
		dropped = s.dropLate(q, now)
	}
	free := packetMemory - int(s.budget.used.Load())
	full := s.packetBytes >= reservedPacketBytes && q.bytes+q.pod.packetBytes+int(s.share.Load()) >= 2*free
	if full || p.IsDatagram && q.bytes >= maxDatagramQueue {
		networkpb.RecyclePacket(p.Data)
		s.chargePacket(q, 0)
		return dropped + 1
	}
	frame := &networkpb.Frame{Flow: p.Connection, Kind: &networkpb.Frame_Packet{Packet: p.Data}}
	switch mayPrecede := len(s.urgent) < maxUrgent/4 && len(p.Data) <= smallPacket; {
	case mayPrecede && p.IsACK:
		frame.Flow = 0
		s.urgent = append(s.urgent, queuedFrame{frame: frame, queue: q})
	case mayPrecede && len(q.bulk) == 0 && q.bytes < smallFrame:
		q.urgent++
		s.urgent = append(s.urgent, queuedFrame{frame: frame, queue: q})
	default:
		q.bulk = append(q.bulk, queuedPacket{frame, now})
		if len(q.bulk) == 1 {
			s.activate(q.pod)
			q.pod.queues = append(q.pod.queues, q)
		}
	}
	s.chargePacket(q, packetCost(frame))
	return dropped
}

// dropLate drops the oldest packet of a congested connection, because its sender learns of that loss soonest.
func (s *scheduler) dropLate(q *packetQueue, now time.Time) (dropped int) {
	if q.bytes < congestedBytes || len(q.bulk) < 2 {
		return 0
	}
	delay := now.Sub(q.bulk[0].queuedAt)
	if delay < congestedDelay || delay < maxPacketDelay && now.Sub(q.droppedAt) < delay {
		return 0
	}
	q.droppedAt = now
	frame := shift(&q.bulk).frame
	s.chargePacket(q, -packetCost(frame))
	frame.Recycle()
	return 1
}

// chargePacket counts a change of a queue's size, and removes a queue that is empty.
func (s *scheduler) chargePacket(q *packetQueue, bytes int) {
	q.bytes += bytes
	q.pod.packetBytes += bytes
	s.packetBytes += bytes
	s.share.Add(int64(bytes))
	s.budget.used.Add(int64(bytes))
	if q.bytes == 0 {
		delete(s.queues, q.connection)
		s.leave(q.pod)
	}
}

// takePackets adds the packets of a pod's next connection to a batch of bulkBytes, and reports whether the pod's turn continues. A lane takes
// few packets of a connection that competes with others, because all its later ones wait for the slowest lane.
func (s *scheduler) takePackets(p *pod, b *batch, bulkBytes int) (turnContinues bool) {
	q := shift(&p.queues)
	start, limit := b.size, chunkBytes-p.spent
	if len(p.queues) >= crowdedQueues {
		limit = min(limit, max(bulkBytes-start, minPacketRun))
	}
	for q.urgent == 0 && len(q.bulk) > 0 && b.size-start < limit {
		s.take(b, queuedFrame{frame: shift(&q.bulk).frame, queue: q})
	}
	p.spent += b.size - start
	if len(q.bulk) > 0 {
		p.queues = append(p.queues, q)
	}
	return b.size > start && p.spent < chunkBytes && len(p.queues) > 0
}

// releasePackets returns the memory of a closed Session's packets to the budget.
func (s *scheduler) releasePackets() {
	if s.budget != nil {
		s.budget.used.Add(-int64(s.packetBytes))
		s.share.Add(-int64(s.packetBytes))
		s.budget, s.share = &PacketBudget{}, &atomic.Int64{} // a writer may still dequeue them
	}
}
