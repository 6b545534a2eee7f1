// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"runtime"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	// urgentWindow limits the urgent frames on the main carrier while lanes carry the bulk data, because the node's calls share that
	// connection. On other carriers, urgent frames may exceed the window by this amount.
	urgentWindow = 16 << 10
	// laneBatchBytes ends a batch after one frame of bulk data. A whole batch would exceed the congestion window of a lossy lane.
	laneBatchBytes = smallFrame
)

// bulkCarrier returns the carrier for the next batch of bulk data, or nil if it must wait. All carriers serve one scheduler, so a
// pod's share does not depend on its number of flows.
func (r *Resumable) bulkCarrier() *carrier { return r.leastLoaded(0) }

// urgentCarrier is bulkCarrier for control frames and small writes, which must not queue behind bulk data.
func (r *Resumable) urgentCarrier() *carrier {
	// If only the peer sends bulk data, the lanes are free in this direction. On the main connection, the acknowledgments of these
	// frames would be lost in the peer's congestion, and delay the calls.
	lanesFree := r.path.lanes == 0 && r.dialer.peerDemand > 0
	if !lanesFree && r.main.responsive() && r.main.bytes < urgentWindow {
		return r.main
	}
	return r.leastLoaded(urgentWindow)
}

// leastLoaded returns the lane with the least data in flight, or the main carrier if no lane is responsive. It returns nil if these
// have exceeded their windows by headroom. It uses no more lanes than the demand, so that the others become idle.
func (r *Resumable) leastLoaded(headroom int) (best *carrier) {
	candidates := 0
	for _, c := range r.lanes {
		if !c.responsive() {
			continue
		}
		if !c.writing && c.bytes < c.window+headroom && (best == nil || c.bytes < best.bytes) {
			best = c
		}
		candidates++
		if candidates >= r.path.lanes {
			break
		}
	}
	if candidates == 0 && r.main.responsive() && r.main.bytes < r.main.window+headroom {
		return r.main
	}
	return best
}

// wakeWriters must follow each change that lets another carrier take frames.
func (r *Resumable) wakeWriters() {
	room := !r.outgoing.full()
	if room && len(r.out.urgent) > 0 {
		r.urgentCarrier().signal()
	}
	if room && len(r.out.pods) > 0 || len(r.outgoing.lost) > 0 {
		r.bulkCarrier().signal()
	}
}

// take returns the frames that are due on a carrier.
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

// write sends segments until the carrier ends.
func (r *Resumable) write(c *carrier) {
	var segment *networkpb.Segment
	var frames []*sentFrame
	for {
		if segment, frames = r.nextSegment(c, frames); segment != nil {
			if c.stream.Send(segment) != nil || segment.GetEnd() {
				r.finishWrite(frames)
				return // Recv fails too, and returns the cause
			}
			continue
		}
		select {
		case <-c.wake:
			runtime.Gosched() // lets the other flows that are ready join the batch
		case <-c.ctx.Done():
			return
		}
	}
}

// nextSegment returns what the carrier sends after the frames in written, or nil.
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
	c.writing, segment.Lanes = true, uint32(r.path.lanes) //nolint:gosec // at most maxLanes
	r.markActive(segment.GetFrames(), now)
	r.wakeWriters()
	if len(c.inFlight) > 0 {
		r.endRest()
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

// read dispatches segments until the carrier fails. It never waits for a flow's owner.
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

// receive applies a segment. An error is a protocol violation.
func (r *Resumable) receive(c *carrier, segment *networkpb.Segment) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx.Err() != nil || c.ctx.Err() != nil { // the peer repeats the frames of a carrier that has ended
		return nil
	}
	now := r.opts.Clock.Now()
	c.heardAt = now
	if !c.responsive() {
		c.recover()
	}
	if err := c.acknowledge(segment.GetAcknowledged(), &r.outgoing, &r.path, now); err != nil {
		return err
	}
	if r.dialer.setPeerDemand(int(min(segment.GetLanes(), maxLanes)), now) {
		notify(r.changed)
	}
	if len(segment.GetFrames()) > 0 {
		c.usedAt = now
	}
	if len(segment.GetFrames()) > 0 || segment.GetProbe() {
		c.count(segment, r.ackLimit(c, segment))
		r.scheduleAck(c)
	}
	// The result reuses no memory of the segment, because one frame can release many.
	ready, err := r.incoming.add(make([]*networkpb.Frame, 0, len(segment.GetFrames())), segment)
	if err != nil {
		return err
	}
	r.markActive(ready, now)
	r.wakeWriters()
	return r.handleFrames(ready, now)
}

// ackLimit returns the amount of data that a carrier acknowledges without delay, after it has received a segment.
func (r *Resumable) ackLimit(c *carrier, segment *networkpb.Segment) int {
	switch {
	case segment.GetProbe():
		return 0
	case c != r.main && segment.GetLanes() > 1: // a late acknowledgment would make a lane look busier than it is
		return 0
	case r.path.isLAN():
		return lanAckBytes
	default:
		return ackBytes
	}
}

// scheduleAck makes the carrier acknowledge within ackDelay.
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
		if c.unreported {
			c.ackDue = true
			c.signal()
		}
	})
}
