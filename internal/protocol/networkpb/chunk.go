// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"bytes"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
)

// ChunkBytes is the size of the payloads whose memory is reused. A bulk transfer consists almost only of these.
const ChunkBytes = 16 << 10

// The tags of the frames of a Batch or Segment, Frame.flow and Frame.data.
const (
	framesTag = 1<<3 | byte(protowire.BytesType)
	flowTag   = 1<<3 | byte(protowire.VarintType)
	dataTag   = 4<<3 | byte(protowire.BytesType)
)

var chunks = sync.Pool{New: func() any { return new([ChunkBytes]byte) }}

// NewChunk returns ChunkBytes of memory with old content, which the caller must overwrite.
func NewChunk() []byte { return chunks.Get().(*[ChunkBytes]byte)[:] } //nolint:errcheck // the pool holds only this type

// CopyPayload returns a copy of data, in reused memory if it has ChunkBytes.
func CopyPayload(data []byte) []byte {
	if len(data) != ChunkBytes {
		return bytes.Clone(data)
	}
	chunk := NewChunk()
	copy(chunk, data)
	return chunk
}

// RecycleChunk reuses the memory of a payload if it has ChunkBytes. Only the payload's owner may call it, as its last use. Not calling
// it is always safe.
func RecycleChunk(data []byte) {
	if len(data) == ChunkBytes {
		chunks.Put((*[ChunkBytes]byte)(data))
	}
}

// Recycle empties a batch that has been encoded, and reuses its chunks.
func (b *Batch) Recycle() {
	for _, frame := range b.GetFrames() {
		frame.Recycle()
	}
	b.Frames = nil
}

// Decode is like proto.Unmarshal for an empty batch, but copies full payloads and packets into pooled buffers, and enforces MaxElements.
func (b *Batch) Decode(wire []byte) error {
	return decodeFrames(wire, &decoder{message: b, frames: &b.Frames})
}

// Recycle does nothing, because the sender keeps a segment's frames until they are acknowledged.
func (*Segment) Recycle() {}

// Decode is like Batch.Decode.
func (s *Segment) Decode(wire []byte) error {
	return decodeFrames(wire, &decoder{message: s, frames: &s.Frames})
}

func decodeFrames(wire []byte, d *decoder) error {
	for len(wire) > 0 && wire[0] == framesTag {
		_, _, n := protowire.ConsumeField(wire)
		if n < 0 {
			return protowire.ParseError(n)
		}
		if header, ok := parsePayloadHeader(wire[:n]); ok {
			payload, err := d.addPayload(header)
			if err != nil {
				return err
			}
			copy(payload, wire[header.offset:n])
		} else if err := d.merge(wire[:n]); err != nil {
			return err
		}
		wire = wire[n:]
	}
	return d.merge(wire)
}

// payloadHeader describes a frame that has only a flow and either a full chunk or a packet, in this order.
type payloadHeader struct {
	flow     uint64
	isPacket bool
	// offset is the position of the payload in the field.
	offset, size int
}

// parsePayloadHeader reports whether a field of a Batch or Segment is such a frame. The field may be cut off after its header.
func parsePayloadHeader(field []byte) (h payloadHeader, ok bool) {
	frameBytes, frame := consumeTagged(field, framesTag)
	flow, rest := consumeTagged(frame, flowTag)
	if rest == nil { // flow 0 is omitted
		rest = frame
	}
	size, payload := consumeTagged(rest, dataTag)
	if size != ChunkBytes {
		size, payload = consumeTagged(rest, packetTag)
		h.isPacket = true
	}
	if size == 0 || size > MaxPacketBytes || frameBytes != uint64(len(frame)-len(payload))+size { //nolint:gosec // payload is a suffix of frame
		return h, false
	}
	h.flow, h.offset, h.size = flow, len(field)-len(payload), int(size)
	return h, true
}

// consumeTagged returns the varint that follows a tag, and the remaining bytes. Both are empty if wire begins with anything else.
func consumeTagged(wire []byte, tag byte) (value uint64, rest []byte) {
	if len(wire) == 0 || wire[0] != tag {
		return 0, nil
	}
	value, n := protowire.ConsumeVarint(wire[1:])
	if n < 0 {
		return 0, nil
	}
	return value, wire[1+n:]
}
