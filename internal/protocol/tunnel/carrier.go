// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	// A carrier's window limits its unacknowledged data. It follows the path, because a proxy's sockets would accept megabytes.
	openingCarrierWindow = 128 << 10
	minCarrierWindow     = 40 << 10 // three frames, so that one can wait while two are in flight
	// A receiver acknowledges after ackBytes or ackDelay, unless a segment of its own does so earlier.
	ackBytes = 256 << 10
	ackDelay = 10 * time.Millisecond
	// lanAckBytes replaces ackBytes on a LAN, because each acknowledgment wakes both processes.
	lanAckBytes = 1 << 20
	// A carrier has stalled if it has a segment in flight and receives nothing for three round trips, within these limits.
	minStallTime = time.Second
	maxStallTime = 10 * time.Second
)

// SegmentStream is either end of a carrier. Send does not retain the segment. A received segment belongs to the caller.
type SegmentStream interface {
	Send(*networkpb.Segment) error
	Recv() (*networkpb.Segment, error)
}

// carrier is one connection of a Resumable: the call on the link's main connection, or a lane. The Session's mutex guards it.
type carrier struct {
	stream SegmentStream
	// ctx is canceled when the carrier is removed. Its owner then closes the stream.
	ctx    context.Context
	cancel context.CancelCauseFunc
	wake   chan struct{}
	// lastSeen, if set, returns when the connection last received data, including that of other calls.
	lastSeen func() time.Time

	// addedAt, heardAt and usedAt are the times of the start, of the last incoming segment, and of the last frame in either direction.
	addedAt, heardAt, usedAt time.Time
	// stalledAt is zero while the carrier is responsive.
	stalledAt time.Time

	// Sending.
	inFlight     []flight
	bytes        int // in flight
	window       int
	acknowledged uint64 // segments
	delivered    int    // bytes
	roundTrip    time.Duration
	writing      bool
	probeDue     bool

	// Receiving.
	received        uint64 // segments
	unreported      bool
	unreportedBytes int
	ackDue          bool
	ackTimer        clock.Timer
	ackTimerRuns    bool
}

// flight is a segment that the peer has not acknowledged.
type flight struct {
	frames    []*sentFrame
	bytes     int
	sentAt    time.Time
	delivered int // the carrier's count at sentAt
}

func (c *carrier) signal() {
	if c != nil {
		notify(c.wake)
	}
}

// responsive reports whether c is a carrier that has not stalled. c may be nil.
func (c *carrier) responsive() bool { return c != nil && c.stalledAt.IsZero() }

// lastData returns when the carrier's connection last received anything.
func (c *carrier) lastData() time.Time {
	if c.lastSeen == nil {
		return c.heardAt
	}
	return latest(c.heardAt, c.lastSeen())
}

func (c *carrier) stallTime() time.Duration {
	return min(max(minStallTime, 3*c.roundTrip), maxStallTime)
}

// overdue reports whether the carrier should have received an acknowledgment by now.
func (c *carrier) overdue(now time.Time) bool {
	return len(c.inFlight) > 0 && now.Sub(latest(c.inFlight[0].sentAt, c.lastData())) >= c.stallTime()
}

// probe requests an acknowledgment, unless one is already expected.
func (c *carrier) probe() {
	if len(c.inFlight) == 0 {
		c.probeDue = true
		c.signal()
	}
}

// stall offers the frames in flight to the other carriers.
func (c *carrier) stall(r *replay, now time.Time) {
	c.stalledAt = now
	for _, f := range c.inFlight {
		r.withdraw(f.frames)
	}
}

// recover reverses stall, so that a carrier that was only slow does not have its frames repeated.
func (c *carrier) recover() {
	c.stalledAt = time.Time{}
	for _, f := range c.inFlight {
		for _, frame := range f.frames {
			frame.carriers++
		}
	}
}

// segment returns the next message, which has the frames, or nil if there is nothing to send.
func (c *carrier) segment(frames []*sentFrame, now time.Time) *networkpb.Segment {
	if len(frames) == 0 && !c.probeDue && !c.ackDue {
		return nil
	}
	segment := &networkpb.Segment{Acknowledged: c.received, Probe: c.probeDue}
	c.unreported, c.unreportedBytes, c.ackDue, c.probeDue = false, 0, false, false
	if len(frames) == 0 && !segment.GetProbe() {
		return segment
	}
	sent := flight{frames: frames, sentAt: now, delivered: c.delivered}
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

// acknowledge applies the peer's count of segments. An error is a protocol violation.
func (c *carrier) acknowledge(count uint64, r *replay, p *path, now time.Time) error {
	if count < c.acknowledged || count-c.acknowledged > uint64(len(c.inFlight)) {
		return errors.New("an acknowledgment is outside the segments in flight")
	}
	if count == c.acknowledged {
		return nil
	}
	var newest flight
	for ; c.acknowledged < count; c.acknowledged++ {
		newest = shift(&c.inFlight)
		c.bytes -= newest.bytes
		c.delivered += newest.bytes
		p.delivered += newest.bytes
		r.acknowledge(newest.frames)
	}
	took := now.Sub(newest.sentAt)
	p.sample(took, now)
	c.window = nextWindow(c.window, c.delivered-newest.delivered, took, p.deliveryTime())
	if c.roundTrip == 0 {
		c.roundTrip = p.roundTrip()
	}
	c.roundTrip += (min(took, 2*c.stallTime()) - c.roundTrip) / 4 // an outage says nothing about the path
	return nil
}

// nextWindow returns a carrier's window after it has delivered bytes within took. A delivery within target never shrinks the window,
// because the sender may have had no more data.
func nextWindow(window, bytes int, took, target time.Duration) int {
	fits := int(min(float64(bytes)*target.Seconds()/max(took, time.Microsecond).Seconds(), maxSpanBytes))
	if took <= target {
		return max(window, fits)
	}
	return max(minCarrierWindow, fits)
}

// count records an incoming segment that needs an acknowledgment, at once if limit bytes are unreported.
func (c *carrier) count(segment *networkpb.Segment, limit int) {
	c.received++
	c.unreported = true
	for _, frame := range segment.GetFrames() {
		c.unreportedBytes += cost(frame.GetData())
	}
	if c.unreportedBytes >= limit {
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
