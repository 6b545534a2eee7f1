// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// reorder delivers each incoming frame once, after the earlier frames of its flow. A missing frame delays no other flow.
type reorder struct {
	// All frames with sequence numbers up to floor have been delivered. above maps each higher number that has arrived to whether its frame
	// has been delivered.
	floor uint64
	above map[uint64]bool
	// held buffers the out-of-order frames, keyed by the sequence number of the frame that each waits for. maxSpanBytes bounds their size
	// even if the peer ignores flow control.
	held      map[uint64]heldFrame
	heldBytes int
}

type heldFrame struct {
	frame  *networkpb.Frame
	number uint64
	size   int
}

func newReorder() reorder { return reorder{above: map[uint64]bool{}, held: map[uint64]heldFrame{}} }

// add processes a segment's frames, and appends those that can now be delivered in order to ready. An error is a protocol violation.
func (r *reorder) add(ready []*networkpb.Frame, segment *networkpb.Segment) ([]*networkpb.Frame, error) {
	frames, numbers, distances := segment.GetFrames(), segment.GetNumbers(), segment.GetDistances()
	if len(numbers) != len(frames) || len(distances) != len(frames) {
		return nil, errors.New("a segment does not number all of its frames")
	}
	for i, frame := range frames {
		number, distance := numbers[i], distances[i]
		_, repeated := r.above[number]
		switch {
		case distance >= number:
			return nil, errors.New("a frame follows one that cannot exist")
		case number <= r.floor || repeated:
			frame.Recycle()
		case number-r.floor > maxSpanFrames:
			return nil, errors.New("a frame is too far ahead")
		case distance == 0 || number-distance <= r.floor || r.above[number-distance]:
			ready = r.deliver(ready, frame, number)
		default:
			if err := r.hold(frame, number, number-distance); err != nil {
				return nil, err
			}
		}
	}
	return ready, nil
}

func (r *reorder) hold(frame *networkpb.Frame, number, after uint64) error {
	if _, taken := r.held[after]; taken {
		return errors.New("two frames follow the same one")
	}
	// A report belongs to no flow, so it follows no frame. Its size in memory can be 40 times the one that is counted here.
	if frame.GetReport() != nil {
		return errors.New("a report follows another frame")
	}
	size := proto.Size(frame)
	if r.heldBytes+size > maxSpanBytes {
		return errors.New("too much data is out of order")
	}
	r.above[number], r.held[after] = false, heldFrame{frame, number, size}
	r.heldBytes += size
	return nil
}

// deliver appends a frame to ready, followed by the out-of-order frames that were waiting for it.
func (r *reorder) deliver(ready []*networkpb.Frame, frame *networkpb.Frame, number uint64) []*networkpb.Frame {
	for {
		ready = append(ready, frame)
		if number == r.floor+1 {
			delete(r.above, number)
			r.floor++
		} else {
			r.above[number] = true
		}
		next, waits := r.held[number]
		if !waits {
			break
		}
		delete(r.held, number)
		r.heldBytes -= next.size
		frame, number = next.frame, next.number
	}
	for r.above[r.floor+1] {
		r.floor++
		delete(r.above, r.floor)
	}
	return ready
}
