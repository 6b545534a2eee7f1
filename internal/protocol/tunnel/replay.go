// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// The span from a sender's oldest unacknowledged frame to its newest. The limits are part of the protocol, because they also bound
// what the receiver holds.
const (
	maxSpanFrames = 1 << 15
	maxSpanBytes  = 9 << 20
	// maxBatchFrames is more than the scheduler puts into one batch.
	maxBatchFrames = batchBytes / frameOverhead
)

// sentFrame is a numbered frame.
type sentFrame struct {
	frame            *networkpb.Frame // nil once it is released
	flow             uint64
	number, distance uint64
	size             int
	// carriers counts the responsive carriers that have the frame in flight, and writers those that may be encoding it.
	carriers, writers int
	// lost is set while the frame is in replay.lost.
	acknowledged, lost bool
}

// release reuses the frame's memory once nothing needs it.
func (f *sentFrame) release() {
	if f.acknowledged && f.writers == 0 {
		networkpb.RecycleChunk(f.frame.GetData())
		f.frame = nil
	}
}

// replay numbers the outgoing frames, and keeps them until the peer has received them.
type replay struct {
	limit int
	// span starts with the oldest unacknowledged frame. bytes is its size.
	span  []*sentFrame
	bytes int
	last  uint64
	// newest holds the number of each flow's last frame in span. The peer has delivered all frames before span.
	newest map[uint64]uint64
	// lost holds the frames that no responsive carrier had in flight when they were added.
	lost []*sentFrame
}

func newReplay(limit int) replay { return replay{limit: limit, newest: map[uint64]uint64{}} }

// full reports whether the next batch must wait for an acknowledgment.
func (r *replay) full() bool {
	return r.bytes >= r.limit || len(r.span) > maxSpanFrames-maxBatchFrames
}

// add numbers a new frame.
func (r *replay) add(frame *networkpb.Frame) *sentFrame {
	r.last++
	f := &sentFrame{frame: frame, flow: frame.GetFlow(), number: r.last, size: cost(frame.GetData())}
	if frame.GetOpen() != nil || frame.GetReport() != nil { // only these can exceed frameOverhead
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

// withdraw records that a carrier with the frames in flight has stalled or ended.
func (r *replay) withdraw(frames []*sentFrame) {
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

// bulk returns the size of the unacknowledged bulk data, and adds the IDs of its flows to flows.
func (r *replay) bulk(flows map[uint64]struct{}) (bytes int) {
	for _, f := range r.span {
		if !f.acknowledged && f.size > smallFrame+frameOverhead {
			flows[f.flow] = struct{}{}
			bytes += f.size
		}
	}
	return bytes
}
