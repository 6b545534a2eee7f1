// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"cmp"
	"runtime"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const (
	// urgentWindow limits the bytes of priority frames in flight on the main connection while additional connections (lanes) carry the bulk
	// data, because the node's RPCs share the main connection. On a connection with bulk data, priority frames may exceed the send window
	// by this amount.
	urgentWindow = 16 << 10
	// laneBatchBytes limits a batch to one frame of bulk data when the tunnel uses several parallel connections (lanes). A full batch would
	// exceed the TCP congestion window of a lossy connection.
	laneBatchBytes = smallFrame
)

// bulkCarrier returns the connection for the next batch of bulk data, or nil if none has room. All connections take frames from one
// scheduler, so a pod's bandwidth does not depend on its number of flows.
func (r *Resumable) bulkCarrier() *carrier { return r.leastLoaded(r.path.lanes, 0) }

// urgentCarrier returns the connection for control frames and small writes, which must not queue behind bulk data, or nil if none has room.
func (r *Resumable) urgentCarrier() *carrier {
	// If only the peer sends bulk data, priority frames use the additional connections (lanes), which are idle in this direction. On the
	// main connection, their acknowledgments would be lost in the congested return direction, which would delay the node's RPCs.
	lanesFree := r.path.lanes == 0 && r.dialer.peerDemand > 0
	// On a LAN, a lane's queue is short, and one connection for all packets halves the system calls.
	lanesFree = lanesFree || r.path.isLAN() && len(r.lanes) > 0 && r.HasConnections()
	if !lanesFree && r.main.responsive() && r.main.bytes < urgentWindow {
		return r.main
	}
	// The frames use as many of the lanes as the peer does, because a lost packet delays everything behind it on its connection.
	return r.leastLoaded(cmp.Or(r.path.lanes, r.dialer.peerDemand), urgentWindow)
}

// leastLoaded returns the lane (additional connection) with the least data in flight, or the main connection if no lane is responsive. It
// returns nil if each candidate is busy or has exceeded its send window by headroom bytes. It considers only the needed number of lanes,
// and at least one, so that the others become idle and close.
func (r *Resumable) leastLoaded(needed, headroom int) (best *carrier) {
	candidates := 0
	for _, c := range r.lanes {
		if !c.responsive() {
			continue
		}
		if !c.writing && c.bytes < c.window+headroom && (best == nil || c.bytes < best.bytes) {
			best = c
		}
		candidates++
		if candidates >= needed {
			break
		}
	}
	if candidates == 0 && r.main.responsive() && r.main.bytes < r.main.window+headroom {
		return r.main
	}
	return best
}

// wakeWriters wakes the writer goroutines of the connections that should send the queued frames. It must be called after each state change
// that may allow a connection to send.
func (r *Resumable) wakeWriters() {
	room := !r.outgoing.full()
	if room && len(r.out.urgent) > 0 {
		r.urgentCarrier().signal()
	}
	if room && len(r.out.pods) > 0 || len(r.outgoing.lost) > 0 {
		r.bulkCarrier().signal()
	}
}

// take dequeues the frames that connection c should send next. Retransmissions come before new frames.
func (r *Resumable) take(c *carrier) []*sentFrame {
	urgent, bulkBytes := c == r.urgentCarrier(), 0
	if c == r.bulkCarrier() {
		if lost := r.outgoing.takeLost(); len(lost) > 0 {
			return lost
		}
		switch {
		case !urgent && r.path.lanes > 1:
			bulkBytes = laneBatchBytes
		case c != r.main && r.path.isFastLAN():
			bulkBytes = burstBytes
		default:
			bulkBytes = batchBytes
		}
	}
	if r.outgoing.full() {
		return nil
	}
	frames := r.out.next(urgent, bulkBytes)
	numbered := make([]*sentFrame, len(frames))
	for i, frame := range frames {
		numbered[i] = r.outgoing.add(frame)
	}
	return numbered
}

// write sends segments on connection c until it fails or is removed from the tunnel.
func (r *Resumable) write(c *carrier) {
	var segment *networkpb.Segment
	var frames []*sentFrame
	for {
		segment, frames = r.nextSegment(c, frames)
		if segment != nil {
			if c.stream.Send(segment) != nil || segment.GetEnd() {
				r.finishWrite(frames)
				return // the reader goroutine's Recv fails too, and reports the cause
			}
			continue
		}
		select {
		case <-c.wake:
			runtime.Gosched() // yield, so that other runnable flows can add their frames to the same batch
		case <-c.ctx.Done():
			return
		}
	}
}

// nextSegment returns the next segment for connection c and its frames, or nil if there is nothing to send. written holds the frames of the
// previous segment, whose buffers the writer no longer needs.
func (r *Resumable) nextSegment(c *carrier, written []*sentFrame) (*networkpb.Segment, []*sentFrame) {
	r.mu.Lock()
	defer r.mu.Unlock()
	unpin(written)
	c.writing = false
	switch {
	case c.ctx.Err() != nil:
		return nil, nil
	case r.closed:
		return &networkpb.Segment{End: true}, nil
	}
	now, frames := r.opts.Clock.Now(), r.take(c)
	segment := c.segment(frames, now)
	if segment == nil {
		return nil, nil
	}
	c.writing, segment.Lanes = true, uint32(r.path.lanes) //nolint:gosec // the count is at most maxLanes, so it fits in uint32
	r.markActive(segment.GetFrames(), now)
	r.wakeWriters()
	if len(c.inFlight) > 0 {
		r.resumeBusyChecks()
	}
	return segment, frames
}

func (r *Resumable) finishWrite(written []*sentFrame) {
	r.mu.Lock()
	defer r.mu.Unlock()
	unpin(written)
}

func unpin(written []*sentFrame) {
	for _, f := range written {
		f.writers--
		f.release()
	}
}

// read dispatches the segments that arrive on connection c until it fails. It never blocks on a flow whose reader is slow.
func (r *Resumable) read(c *carrier) error {
	for {
		segment, err := c.stream.Recv()
		if err != nil {
			return err
		}
		if segment.GetEnd() {
			r.End(errPeerEnded)
			return errPeerEnded
		}
		if err := r.receive(c, segment); err != nil {
			r.End(violation(err))
		}
	}
}

// receive processes the acknowledgment and the frames of a segment that arrived on connection c. An error is a protocol violation.
func (r *Resumable) receive(c *carrier, segment *networkpb.Segment) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Dropping a segment from a removed connection is safe, because the peer retransmits its frames.
	if r.ctx.Err() != nil || c.ctx.Err() != nil {
		return nil
	}
	now := r.opts.Clock.Now()
	c.receivedAt = now
	if !c.responsive() {
		c.recover()
	}
	if err := c.acknowledge(segment.GetAcknowledged(), &r.outgoing, &r.path, now); err != nil {
		return err
	}
	if r.dialer.setPeerDemand(int(min(segment.GetLanes(), maxLanes)), now) {
		wakeup.Send(r.changed)
	}
	if len(segment.GetFrames()) > 0 {
		c.usedAt = now
	}
	if len(segment.GetFrames()) > 0 || segment.GetProbe() {
		c.count(segment, r.ackLimit(c, segment))
		r.scheduleAck(c)
	}
	// The deliverable frames need a new slice rather than the segment's, because one frame can unblock many that arrived out of order.
	ready, err := r.incoming.add(make([]*networkpb.Frame, 0, len(segment.GetFrames())), segment)
	if err != nil {
		return err
	}
	r.markActive(ready, now)
	r.wakeWriters()
	return r.handleFrames(ready, now)
}

// ackLimit returns the number of unacknowledged bytes at which connection c acknowledges without waiting for ackDelay. Zero means that the
// received segment is acknowledged immediately.
func (r *Resumable) ackLimit(c *carrier, segment *networkpb.Segment) int {
	switch {
	case segment.GetProbe():
		return 0
	case c != r.main && segment.GetLanes() > 1:
		// The sender balances its connections by unacknowledged bytes, so a delayed acknowledgment would make this one look busier than it
		// is.
		return 0
	case r.path.isLAN():
		return lanAckBytes
	default:
		return ackBytes
	}
}

// scheduleAck starts the delayed-acknowledgment timer, so that connection c acknowledges within ackDelay.
func (r *Resumable) scheduleAck(c *carrier) {
	if c.ackDue || c.ackTimerRuns {
		return
	}
	c.ackTimerRuns = true
	if c.ackTimer != nil {
		c.ackTimer.Reset(ackDelay)
		return
	}
	c.ackTimer = r.opts.Clock.AfterFunc(ackDelay, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		c.ackTimerRuns = false
		if c.ackPending {
			c.ackDue = true
			c.signal()
		}
	})
}
