// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "github.com/tombolo-dev/tombolo/internal/protocol/networkpb"

const (
	// batchBytes is the amount of bulk data per message. It bounds how long a priority frame waits behind bulk data.
	batchBytes = 32 << 10
	// smallFrame is the largest payload that overtakes bulk data, if its flow has nothing else queued.
	smallFrame = 2 << 10
	// frameOverhead is charged per frame, so that empty and tiny frames also count against the limits.
	frameOverhead = 64
	// maxUrgent is the most frames that the priority queue may hold. It bounds the replies that pile up if a peer sends without reading.
	maxUrgent = 1 << 17
)

// scheduler orders the outgoing frames. Priority (urgent) frames go first. The others are sent round-robin across pods, and within a pod
// round-robin across its flows.
type scheduler struct {
	urgent []queuedFrame
	pods   []*pod // round-robin queue of the pods that have bulk data to send
	// leftovers is the part of these queues whose flows are closed.
	leftovers leftovers
	// signal is called after a frame was queued.
	signal func()
}

type queuedFrame struct {
	frame *networkpb.Frame
	flow  *Flow // the flow whose later data must wait for this frame; nil for an unordered control frame
	cost  int   // bytes that the frame adds to the size of its flow's send queue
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
		s.urgent = append(s.urgent, queuedFrame{frame, f, cost(frame.GetData())})
	} else {
		f.outbox = append(f.outbox, frame)
		if len(f.outbox) == 1 {
			f.pod.ready = append(f.pod.ready, f)
			if len(f.pod.ready) == 1 {
				s.pods = append(s.pods, f.pod)
			}
		}
	}
	f.queued += cost(frame.GetData())
	s.signal()
}

// next dequeues the frames of one batch: first priority frames, if urgent is true, and then bulk data until the batch reaches bulkBytes.
// Priority frames get at most half of batchBytes, so they cannot starve bulk data.
func (s *scheduler) next(urgent bool, bulkBytes int) (frames []*networkpb.Frame) {
	size := 0
	take := func(q queuedFrame) {
		frames = append(frames, q.frame)
		size += cost(q.frame.GetData())
		if q.flow != nil {
			q.flow.queued -= q.cost
			q.flow.chargeQueue()
			q.flow.changed.Broadcast()
			if q.flow.closed {
				s.leftovers.add(q.flow.Source.Addr(), -q.cost)
			}
		}
	}
	for urgent && len(s.urgent) > 0 && size < batchBytes/2 {
		q := shift(&s.urgent)
		take(q)
		if q.flow != nil {
			q.flow.urgent--
		}
	}
	for turns := 0; len(s.pods) > 0 && size < bulkBytes && turns < batchBytes/smallFrame; turns++ {
		p := shift(&s.pods)
		f := shift(&p.ready)
		if f.urgent == 0 {
			frame := shift(&f.outbox)
			take(queuedFrame{frame, f, cost(frame.GetData())})
		}
		if len(f.outbox) > 0 {
			p.ready = append(p.ready, f)
		}
		if len(p.ready) > 0 {
			s.pods = append(s.pods, p)
		}
	}
	return frames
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
