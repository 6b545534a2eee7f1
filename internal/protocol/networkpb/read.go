// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"
	"sync"
)

const (
	// maxChunkHeader is the length of three tags with their varints.
	maxChunkHeader = 3 * (1 + binary.MaxVarintLen64)
	// readerBytes is small, because a read bypasses the reader's buffer only if it is at least as long.
	readerBytes = 512
)

var wireBuffers = sync.Pool{New: func() any { return new([]byte) }}

// NewWireBuffer returns a buffer for an encoded message, so that an idle connection needs none. The buffer has any length and old content.
func NewWireBuffer() *[]byte { return wireBuffers.Get().(*[]byte) } //nolint:errcheck // the pool holds only this type

// RecycleWireBuffer must be the last use of a buffer.
func RecycleWireBuffer(buffer *[]byte) { wireBuffers.Put(buffer) }

// NewReader returns a reader for DecodeFrom.
func NewReader(conn io.Reader) *bufio.Reader { return bufio.NewReaderSize(conn, readerBytes) }

// DecodeFrom is like Decode for the next size bytes of r. It reads large payloads directly into their buffers, which saves a copy.
func (b *Batch) DecodeFrom(r *bufio.Reader, size int) error {
	return readFrames(r, size, &decoder{message: b, frames: &b.Frames})
}

// DecodeFrom is like Batch.DecodeFrom.
func (s *Segment) DecodeFrom(r *bufio.Reader, size int) error {
	return readFrames(r, size, &decoder{message: s, frames: &s.Frames})
}

func readFrames(r *bufio.Reader, size int, d *decoder) error {
	for size > ChunkBytes {
		head, err := r.Peek(maxChunkHeader)
		if err != nil {
			return err
		}
		frameBytes, frame := consumeTagged(head, framesTag)
		lengthEnd := len(head) - len(frame)
		if frame == nil || frameBytes > uint64(size-lengthEnd) { //nolint:gosec // size exceeds the header
			break // the rest has other fields, or is malformed
		}
		fieldBytes := lengthEnd + int(frameBytes) //nolint:gosec // at most size
		if header, ok := parsePayloadHeader(head); ok {
			err = readPayload(r, header, d)
		} else {
			err = mergeFrom(r, fieldBytes, d)
		}
		if err != nil {
			return err
		}
		size -= fieldBytes
	}
	return mergeFrom(r, size, d)
}

func readPayload(r *bufio.Reader, header payloadHeader, d *decoder) error {
	payload, err := d.addPayload(header)
	if err != nil {
		return err
	}
	_, _ = r.Discard(header.offset) // these bytes are in the buffer
	_, err = io.ReadFull(r, payload)
	return err
}

// mergeFrom adds the fields in the next size bytes of r to a message.
func mergeFrom(r io.Reader, size int, d *decoder) error {
	buffer := NewWireBuffer()
	defer RecycleWireBuffer(buffer)
	*buffer = slices.Grow((*buffer)[:0], size)[:size]
	if _, err := io.ReadFull(r, *buffer); err != nil {
		return err
	}
	return decodeFrames(*buffer, d)
}
