// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// These constants limit a sender's span: the frames from its oldest unacknowledged one to its newest. They are part of the wire protocol,
// because they also bound the receiver's reorder buffer.
const (
	maxSpanFrames = 1 << 15
	maxSpanBytes  = 9 << 20
	// maxBatchFrames is an upper bound on the number of frames in one batch.
	maxBatchFrames = batchBytes / frameOverhead
)

// sentFrame is an outgoing frame with its sequence number, kept for retransmission.
type sentFrame struct {
	frame            *networkpb.Frame // nil once the frame is acknowledged and its buffer recycled
	flow             uint64
	number, distance uint64
	size             int
	// carriers counts the responsive connections that have the frame in flight. writers counts the goroutines that may still be encoding
	// it.
	carriers, writers int
	// lost is set while the frame is queued for retransmission.
	acknowledged, lost bool
}

// release recycles the frame's buffer if the peer has acknowledged the frame and no writer is still encoding it.
func (f *sentFrame) release() {
	if f.acknowledged && f.writers == 0 {
		f.frame.Recycle()
		f.frame = nil
	}
}

// replay is the retransmission buffer. It assigns sequence numbers to outgoing frames, and keeps them until the peer acknowledges them.
type replay struct {
	limit int
	// span holds the sent frames in order, from the oldest unacknowledged one to the newest. bytes is their total size.
	span  []*sentFrame
	bytes int
	last  uint64
	// newest maps a flow ID to the sequence number of the flow's last buffered frame, which the receiver must deliver before the flow's
	// next one. Frames that have left the buffer need no entry, because the peer has delivered them.
	newest map[uint64]uint64
	// lost is the retransmission queue. A frame enters it when no responsive connection has the frame in flight anymore.
	lost []*sentFrame
}

func newReplay(limit int) replay { return replay{limit: limit, newest: map[uint64]uint64{}} }

// full reports whether the next batch must wait for an acknowledgment.
func (r *replay) full() bool {
	return r.bytes >= r.limit || len(r.span) > maxSpanFrames-maxBatchFrames
}

// add assigns the next sequence number to a frame, and keeps the frame for retransmission.
func (r *replay) add(frame *networkpb.Frame) *sentFrame {
	r.last++
	f := &sentFrame{frame: frame, flow: frame.GetFlow(), number: r.last, size: frame.PayloadBytes() + frameOverhead}
	if frame.GetOpen() != nil || frame.GetReport() != nil { // only Open and Report frames can have more metadata than frameOverhead
		f.size += proto.Size(frame)
	}
	if f.flow != 0 {
		if previous := r.newest[f.flow]; previous != 0 {
			f.distance = f.number - previous
		}
		r.newest[f.flow] = f.number
	}
	r.span = append(r.span, f)
	r.bytes += f.size
	return f
}

// acknowledge records that the peer has received the frames.
func (r *replay) acknowledge(frames []*sentFrame) {
	for _, f := range frames {
		f.acknowledged = true
		f.release()
	}
	for len(r.span) > 0 && r.span[0].acknowledged {
		f := shift(&r.span)
		r.bytes -= f.size
		if r.newest[f.flow] == f.number {
			delete(r.newest, f.flow)
		}
	}
}

// markLost queues the unacknowledged frames of a stalled or closed connection for retransmission, unless another connection has them in
// flight.
func (r *replay) markLost(frames []*sentFrame) {
	for _, f := range frames {
		f.carriers--
		if f.carriers == 0 && !f.acknowledged && !f.lost {
			f.lost = true
			r.lost = append(r.lost, f)
		}
	}
}

// takeLost returns up to one batch of the frames that must be sent again.
func (r *replay) takeLost() (frames []*sentFrame) {
	for size := 0; len(r.lost) > 0 && size < batchBytes; {
		f := shift(&r.lost)
		f.lost = false
		if f.carriers == 0 && !f.acknowledged {
			frames = append(frames, f)
			size += f.size
		}
	}
	return frames
}

// bulkSize returns the payload above which a frame is bulk data.
func bulkSize(frame *networkpb.Frame) int {
	if frame.GetPacket() != nil {
		return smallPacket
	}
	return smallFrame
}

// bulk returns the size of the unacknowledged bulk data, and adds each flow's part to sizes, whose key is the flow ID.
func (r *replay) bulk(sizes map[uint64]int) (bytes int) {
	for _, f := range r.span {
		if !f.acknowledged && f.size > bulkSize(f.frame)+frameOverhead {
			sizes[f.flow] += f.size
			bytes += f.size
		}
	}
	return bytes
}
