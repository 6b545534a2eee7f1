// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"math/bits"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	// MaxPacketBytes is the largest Frame.packet. It holds an IP packet of 64 KiB with its header.
	MaxPacketBytes = 64<<10 + packetSlack
	// The pooled buffers have a power of two from 1<<smallestPacketClass on, and packetSlack bytes more. A packet fills at least half of
	// its buffer.
	smallestPacketClass = 11
	packetSlack         = 64

	packetTag = 13<<3 | byte(protowire.BytesType)
)

var packetBuffers [16 - smallestPacketClass + 1]sync.Pool

// packetClass returns the index and the size of the buffers that hold size bytes. ok is false for a size that is not pooled.
func packetClass(size int) (index, capacity int, ok bool) {
	if size <= 1<<(smallestPacketClass-1)+packetSlack || size > MaxPacketBytes {
		return 0, 0, false
	}
	power := bits.Len(uint(size - packetSlack - 1))
	return power - smallestPacketClass, 1<<power + packetSlack, true
}

// NewPacket returns size bytes of memory with old content, which the caller must overwrite.
func NewPacket(size int) []byte {
	index, capacity, ok := packetClass(size)
	if !ok {
		return make([]byte, size)
	}
	if buffer, found := packetBuffers[index].Get().(*[]byte); found {
		return (*buffer)[:size]
	}
	return make([]byte, size, capacity)
}

// RecyclePacket is like RecycleChunk for the result of NewPacket.
func RecyclePacket(packet []byte) {
	if index, capacity, ok := packetClass(cap(packet)); ok && capacity == cap(packet) {
		pooled := packet // only this copy escapes, so that other packets cost no allocation
		packetBuffers[index].Put(&pooled)
	}
}

// Recycle reuses the memory of the frame's payload. It must be the last use of the frame.
func (f *Frame) Recycle() {
	RecycleChunk(f.GetData())
	RecyclePacket(f.GetPacket())
}

// PayloadBytes returns the length of the frame's data or packet.
func (f *Frame) PayloadBytes() int { return len(f.GetData()) + len(f.GetPacket()) }
