// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package codec

import (
	"google.golang.org/grpc/encoding"
	protocodec "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"
)

// maxPooledBytes is the largest buffer for encoding. A pool would give a larger message a buffer of any size, which its call then holds.
const maxPooledBytes = 129 << 10

var (
	standard = encoding.GetCodecV2(protocodec.Name)
	// buffers has sizes just above the multiples of 16 KiB. gRPC's own pool clears 1 MiB for each message above 32 KiB.
	buffers = mem.NewTieredBufferPool(4<<10, 17<<10, 33<<10, 65<<10, maxPooledBytes)
)

// Pooled is a message whose fields use pooled memory.
type Pooled interface {
	proto.Message
	// Decode is like proto.Unmarshal for an empty message. It does not retain wire.
	Decode(wire []byte) error
	// Recycle is called once the message is encoded. It may empty the message and release its memory.
	Recycle()
}

// Codec implements encoding.CodecV2.
type Codec struct{}

// Name is empty, so that calls keep the default content type.
func (Codec) Name() string { return "" }

// Marshal encodes a message. It recycles a Pooled one.
func (Codec) Marshal(v any) (mem.BufferSlice, error) {
	m, ok := v.(proto.Message)
	if !ok {
		return standard.Marshal(v)
	}
	if pooled, ok := v.(Pooled); ok {
		defer pooled.Recycle()
	}
	size := proto.Size(m)
	if mem.IsBelowBufferPoolingThreshold(size) || size > maxPooledBytes {
		wire, err := proto.MarshalOptions{UseCachedSize: true}.Marshal(m)
		return mem.BufferSlice{mem.SliceBuffer(wire)}, err
	}
	buffer := buffers.Get(size)
	if _, err := (proto.MarshalOptions{UseCachedSize: true}).MarshalAppend((*buffer)[:0], m); err != nil {
		return nil, err
	}
	return mem.BufferSlice{mem.NewBuffer(buffer, buffers)}, nil
}

// Unmarshal decodes a message.
func (Codec) Unmarshal(data mem.BufferSlice, v any) error {
	m, ok := v.(Pooled)
	if !ok {
		return standard.Unmarshal(data, v)
	}
	buffer := data.MaterializeToBuffer(buffers)
	defer buffer.Free()
	return m.Decode(buffer.ReadOnlyData())
}
