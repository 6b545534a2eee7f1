// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

const (
	// Each connection of a tunnel has a send window, which limits its unacknowledged bytes. The window adapts to the measured throughput.
	// TCP's backpressure is not enough, because a proxy's sockets would buffer megabytes.
	openingCarrierWindow = 128 << 10
	minCarrierWindow     = 40 << 10 // the smallest send window holds three frames: two in flight and one waiting
	minPacketWindow      = 12 << 10 // the same for runs of packets
	// A receiver sends an acknowledgment after ackBytes of data or after ackDelay, unless it can piggyback one on outgoing data earlier.
	ackBytes = 256 << 10
	ackDelay = 10 * time.Millisecond
	// lanAckBytes is the data per acknowledgment on a LAN. It exceeds ackBytes to save CPU time: each acknowledgment wakes both processes.
	lanAckBytes = 1 << 20
	// A connection counts as stalled if it has unacknowledged data and receives nothing for three RTTs. That timeout is clamped between
	// minStallTime and maxStallTime.
	minStallTime = time.Second
	maxStallTime = 10 * time.Second
)

// SegmentStream is either end of one connection of a resumable tunnel. Send does not retain the segment, and the caller of Recv owns the
// returned one.
type SegmentStream interface {
	Send(*networkpb.Segment) error
	Recv() (*networkpb.Segment, error)
}

// carrier is one connection of a resumable tunnel: either the streaming RPC on the main connection between node and host, or a lane (an
// additional mTLS connection). The Session's mutex guards it.
type carrier struct {
	stream SegmentStream
	// ctx is canceled when the connection is removed from the tunnel. The code that supplied the stream then closes it.
	ctx    context.Context
	cancel context.CancelCauseFunc
	wake   chan struct{}
	// lastSeen, if set, returns when the underlying connection last received data, including that of other RPCs.
	lastSeen func() time.Time

	// addedAt is when the connection joined the tunnel, and receivedAt when it last received any segment. usedAt is when it last carried a
	// frame in either direction; acknowledgments and probes do not count.
	addedAt, receivedAt, usedAt time.Time
	// stalledAt is when the connection was marked as stalled for lack of acknowledgments. It is zero while the connection is responsive.
	stalledAt time.Time

	// The connection's send state.
	inFlight     []sentSegment
	bytes        int // bytes sent but not yet acknowledged
	window       int
	acknowledged uint64 // total segments that the peer has acknowledged
	delivered    int    // total bytes that the peer has acknowledged
	roundTrip    time.Duration
	writing      bool
	probeDue     bool

	// The connection's receive state, which decides when an acknowledgment is sent.
	received        uint64 // total segments received with frames or a probe; sent as the cumulative acknowledgment
	ackPending      bool
	ackPendingBytes int
	ackDue          bool
	ackTimer        clock.Timer
	ackTimerRuns    bool
}

// sentSegment records a segment that was sent and that the peer has not acknowledged yet.
type sentSegment struct {
	frames    []*sentFrame
	bytes     int
	sentAt    time.Time
	delivered int // the connection's total of acknowledged bytes at send time, for measuring the delivery rate
}

func (c *carrier) signal() {
	if c != nil {
		wakeup.Send(c.wake)
	}
}

// responsive reports whether the connection exists (c may be nil) and has not stalled.
func (c *carrier) responsive() bool { return c != nil && c.stalledAt.IsZero() }

// lastData returns when the underlying connection last received any data.
func (c *carrier) lastData() time.Time {
	if c.lastSeen == nil {
		return c.receivedAt
	}
	return latest(c.receivedAt, c.lastSeen())
}

func (c *carrier) stallTime() time.Duration {
	return min(max(minStallTime, 3*c.roundTrip), maxStallTime)
}

// overdue reports whether the connection has waited for an acknowledgment for its stall timeout without receiving anything.
func (c *carrier) overdue(now time.Time) bool {
	return len(c.inFlight) > 0 && now.Sub(latest(c.inFlight[0].sentAt, c.lastData())) >= c.stallTime()
}

// probe checks the connection's liveness by requesting an acknowledgment, unless one is already outstanding.
func (c *carrier) probe() {
	if len(c.inFlight) == 0 {
		c.probeDue = true
		c.signal()
	}
}

// stall marks the connection as stalled, and queues its unacknowledged frames for retransmission on the tunnel's other connections.
func (c *carrier) stall(r *replay, now time.Time) {
	c.stalledAt = now
	for _, f := range c.inFlight {
		r.markLost(f.frames)
	}
}

// recover marks a stalled connection as responsive again. It was only slow, so the pending retransmissions of its frames are canceled.
func (c *carrier) recover() {
	c.stalledAt = time.Time{}
	for _, f := range c.inFlight {
		for _, frame := range f.frames {
			frame.carriers++
		}
	}
}

// segment builds the connection's next message from frames and the current acknowledgment, and records the frames as in flight. It returns
// nil if no frame, probe or acknowledgment is due.
func (c *carrier) segment(frames []*sentFrame, now time.Time) *networkpb.Segment {
	if len(frames) == 0 && !c.probeDue && !c.ackDue {
		return nil
	}
	segment := &networkpb.Segment{Acknowledged: c.received, Probe: c.probeDue}
	c.ackPending, c.ackPendingBytes, c.ackDue, c.probeDue = false, 0, false, false
	if len(frames) == 0 && !segment.GetProbe() {
		return segment
	}
	sent := sentSegment{frames: frames, sentAt: now, delivered: c.delivered}
	numbers := make([]uint64, 2*len(frames))
	segment.Frames, segment.Numbers, segment.Distances = make([]*networkpb.Frame, len(frames)), numbers[:len(frames)], numbers[len(frames):]
	for i, f := range frames {
		segment.Frames[i], segment.Numbers[i], segment.Distances[i] = f.frame, f.number, f.distance
		f.carriers++
		f.writers++
		sent.bytes += f.size
		c.usedAt = now
	}
	c.inFlight = append(c.inFlight, sent)
	c.bytes += sent.bytes
	return segment
}

// acknowledge processes a cumulative acknowledgment: the peer has received count segments on this connection. It frees their frames, and
// updates the RTT and the send window. An error is a protocol violation.
func (c *carrier) acknowledge(count uint64, r *replay, p *path, now time.Time) error {
	if count < c.acknowledged || count-c.acknowledged > uint64(len(c.inFlight)) {
		return errors.New("an acknowledgment is outside the segments in flight")
	}
	if count == c.acknowledged {
		return nil
	}
	var newest sentSegment
	for ; c.acknowledged < count; c.acknowledged++ {
		newest = shift(&c.inFlight)
		c.bytes -= newest.bytes
		c.delivered += newest.bytes
		p.delivered += newest.bytes
		p.segments++
		r.acknowledge(newest.frames)
	}
	took := now.Sub(newest.sentAt)
	p.sample(took, now)
	c.window = max(nextWindow(c.window, c.delivered-newest.delivered, took, p.deliveryTime()), p.minWindow())
	if c.roundTrip == 0 {
		c.roundTrip = p.roundTrip()
	}
	// Each sample is capped, so that an acknowledgment that an outage delayed does not inflate the smoothed RTT.
	c.roundTrip += (min(took, 2*c.stallTime()) - c.roundTrip) / 4
	return nil
}

// nextWindow returns a connection's new send window: the data that it can deliver in the target time at the measured rate, bytes/took. A
// delivery within the target time never shrinks the window, because the sender may have had no more data.
func nextWindow(window, bytes int, took, target time.Duration) int {
	fits := int(min(float64(bytes)*target.Seconds()/max(took, time.Microsecond).Seconds(), maxSpanBytes))
	if took <= target {
		return max(window, fits)
	}
	return fits
}

// count records an incoming segment that needs an acknowledgment. It triggers that acknowledgment immediately once limit bytes are
// unacknowledged.
func (c *carrier) count(segment *networkpb.Segment, limit int) {
	c.received++
	c.ackPending = true
	for _, frame := range segment.GetFrames() {
		c.ackPendingBytes += frame.PayloadBytes() + frameOverhead
	}
	if c.ackPendingBytes >= limit {
		c.ackDue = true
		c.signal()
	}
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
