// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"net/netip"
	"sync/atomic"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	// batchBytes is the amount of bulk data per message. It bounds how long a priority frame waits behind bulk data.
	batchBytes = 32 << 10
	// smallFrame is the largest payload that overtakes bulk data, if its flow has nothing else queued.
	smallFrame = 2 << 10
	// frameOverhead is charged per frame, so that empty and tiny frames also count against the limits.
	frameOverhead = 64
	// A batch gets no further turn from maxTurnFrames frames on, because a turn can add as many small packets again.
	maxTurnFrames = maxBatchFrames - chunkBytes/frameOverhead
	// maxUrgent is the most frames that the priority queue may hold. It bounds the replies that pile up if a peer sends without reading.
	maxUrgent = 1 << 17
)

// scheduler orders the outgoing frames. Priority (urgent) frames go first. The others are sent round-robin across pods, and within a pod
// round-robin across its flows.
type scheduler struct {
	urgent []queuedFrame
	pods   []*pod // round-robin queue of the pods that have bulk data to send
	// byAddress holds the pods that have flows or unsent packets.
	byAddress map[netip.Addr]*pod
	// queues holds the unsent packets by connection, and packetBytes is their part of budget.
	queues      map[uint64]*packetQueue
	packetBytes int
	budget      *PacketBudget
	share       *atomic.Int64 // the host's part of budget
	// leftovers is the part of these queues whose flows are closed.
	leftovers leftovers
	// signal is called after a frame was queued.
	signal func()
}

type queuedFrame struct {
	frame *networkpb.Frame
	flow  *Flow // the flow whose later data must wait for this frame; nil for an unordered control frame
	cost  int   // bytes that the frame adds to the size of its flow's send queue
	// queue is set instead of flow for a packet.
	queue *packetQueue
}

// pod groups the flows and the packets of one address, so that the scheduler can share bandwidth fairly between pods.
type pod struct {
	address netip.Addr
	users   int            // the pod's flows and packet queues
	ready   []*Flow        // the pod's flows that have frames waiting to be sent
	queues  []*packetQueue // the same for its packets
	// packetsNext alternates the pod's turns between its flows and its packets.
	packetsNext bool
	// spent is the size of the packets in the pod's turn, which has chunkBytes like a flow's. Large packets also use up the next turns.
	packetBytes, spent int
}

func (p *pod) hasBulk() bool { return len(p.ready)+len(p.queues) > 0 }

// join returns the pod of an address, which the caller must leave.
func (s *scheduler) join(address netip.Addr) *pod {
	p := s.byAddress[address]
	if p == nil {
		p = &pod{address: address}
		s.byAddress[address] = p
	}
	p.users++
	return p
}

func (s *scheduler) leave(p *pod) {
	p.users--
	if p.users == 0 {
		delete(s.byAddress, p.address)
	}
}

// activate gives a pod turns. It must precede the addition of a flow or a queue with bulk data.
func (s *scheduler) activate(p *pod) {
	if !p.hasBulk() {
		s.pods = append(s.pods, p)
	}
}

func cost(data []byte) int { return len(data) + frameOverhead }

// control queues a frame that may overtake the data of its flow.
func (s *scheduler) control(frame *networkpb.Frame) {
	s.urgent = append(s.urgent, queuedFrame{frame: frame})
	s.signal()
}

// orderedControl queues a control frame that the later frames of its flow must not overtake.
func (s *scheduler) orderedControl(f *Flow, frame *networkpb.Frame) {
	f.urgent++
	s.urgent = append(s.urgent, queuedFrame{frame: frame, flow: f})
	s.signal()
}

// enqueue queues a frame behind the earlier frames of its flow.
func (s *scheduler) enqueue(f *Flow, frame *networkpb.Frame) {
	if f.queued == 0 && len(frame.GetData()) <= smallFrame {
		f.urgent++
		s.urgent = append(s.urgent, queuedFrame{frame: frame, flow: f, cost: cost(frame.GetData())})
	} else {
		f.outbox = append(f.outbox, frame)
		if len(f.outbox) == 1 {
			s.activate(f.pod)
			f.pod.ready = append(f.pod.ready, f)
		}
	}
	f.queued += cost(frame.GetData())
	s.signal()
}

// next dequeues the frames of one batch: first priority frames, if urgent is true, and then bulk data until the batch reaches bulkBytes.
// Priority frames get at most half of batchBytes, so they cannot starve bulk data.
func (s *scheduler) next(urgent bool, bulkBytes int) []*networkpb.Frame {
	var b batch
	for urgent && len(s.urgent) > 0 && b.size < batchBytes/2 {
		s.takeUrgent(&b)
	}
	for turns := 0; len(s.pods) > 0 && b.size < bulkBytes && turns < batchBytes/smallFrame && len(b.frames) < maxTurnFrames; turns++ {
		p := s.pods[0]
		switch {
		case p.spent >= chunkBytes:
			turns-- // a batch must not stay empty because of these turns
		case len(p.ready) == 0 || p.packetsNext && len(p.queues) > 0:
			if turnContinues := s.takePackets(p, &b, bulkBytes); turnContinues {
				continue
			}
		default:
			s.takeData(p, &b)
		}
		shift(&s.pods)
		p.spent, p.packetsNext = max(p.spent-chunkBytes, 0), !p.packetsNext
		if p.hasBulk() {
			s.pods = append(s.pods, p)
		}
	}
	return b.frames
}

// batch collects the frames of one message.
type batch struct {
	frames []*networkpb.Frame
	size   int
}

// take adds a dequeued frame to a batch, and releases its part of its queue.
func (s *scheduler) take(b *batch, q queuedFrame) {
	b.frames = append(b.frames, q.frame)
	b.size += q.frame.PayloadBytes() + frameOverhead
	if q.queue != nil {
		s.chargePacket(q.queue, -packetCost(q.frame))
	}
	if q.flow != nil {
		q.flow.queued -= q.cost
		q.flow.chargeQueue()
		q.flow.changed.Broadcast()
		if q.flow.closed {
			s.leftovers.add(q.flow.Source.Addr(), -q.cost)
		}
	}
}

func (s *scheduler) takeUrgent(b *batch) {
	q := shift(&s.urgent)
	s.take(b, q)
	if q.flow != nil {
		q.flow.urgent--
	} else if q.queue != nil && q.frame.GetFlow() != 0 {
		q.queue.urgent--
	}
}

// takeData gives the next flow of a pod its turn.
func (s *scheduler) takeData(p *pod, b *batch) {
	f := shift(&p.ready)
	if f.urgent == 0 {
		frame := shift(&f.outbox)
		s.take(b, queuedFrame{frame: frame, flow: f, cost: cost(frame.GetData())})
	}
	if len(f.outbox) > 0 {
		p.ready = append(p.ready, f)
	}
}

// shift removes the first element, and clears its slot so that the backing array does not retain it. A queue that becomes empty
// keeps that slot, so one that rarely has two elements does not allocate.
func shift[T any](queue *[]T) T {
	first := (*queue)[0]
	clear((*queue)[:1])
	if len(*queue) == 1 {
		*queue = (*queue)[:0]
	} else {
		*queue = (*queue)[1:]
	}
	return first
}
