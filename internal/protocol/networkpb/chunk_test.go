// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/codec"
)

var _ codec.Pooled = (*Batch)(nil)

func dataFrame(flow uint64, size int) *Frame {
	return &Frame{Flow: flow, Kind: &Frame_Data{Data: bytes.Repeat([]byte{byte(flow)}, size)}}
}

func marshal(t *testing.T, m proto.Message) []byte {
	t.Helper()
	wire, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return wire
}

func mixedBatch() *Batch {
	return &Batch{Frames: []*Frame{
		{Flow: 1, Kind: &Frame_Credit{Credit: 5}}, dataFrame(1, ChunkBytes), dataFrame(0, ChunkBytes), dataFrame(1<<60, ChunkBytes),
		dataFrame(2, ChunkBytes+1), dataFrame(3, ChunkBytes-1), dataFrame(4, ChunkBytes), dataFrame(5, 1),
	}}
}

func TestDecodeAgreesWithUnmarshal(t *testing.T) {
	field := func(tag byte, parts ...[]byte) []byte {
		return protowire.AppendBytes([]byte{tag}, slices.Concat(parts...))
	}
	full := marshal(t, dataFrame(7, ChunkBytes))
	inputs := [][]byte{
		nil, marshal(t, mixedBatch()), field(framesTag+8, full), field(framesTag, full, []byte{flowTag, 9}), field(framesTag, full[:len(full)-1]),
		field(framesTag, full[2:], full[:2]), field(framesTag, []byte{flowTag}, bytes.Repeat([]byte{0xff}, ChunkBytes)),
		field(framesTag, full)[:len(full)], slices.Concat(field(framesTag, full), field(framesTag+8, full), field(framesTag, full)),
	}
	wire := field(framesTag, full)
	for i := range len(wire) - ChunkBytes { // every value of each byte before the payload
		for value := range 256 {
			inputs = append(inputs, slices.Concat(wire[:i], []byte{byte(value)}, wire[i+1:]))
		}
	}
	for i, input := range inputs {
		var got, read, want Batch
		wantErr, err := proto.Unmarshal(input, &want), got.Decode(input)
		const next = "the next message"
		reader := NewReader(iotest.HalfReader(bytes.NewReader(slices.Concat(input, []byte(next)))))
		readErr := read.DecodeFrom(reader, len(input))
		rest, _ := io.ReadAll(reader)
		clear(input) // the batch must not refer to it
		if (readErr == nil) != (wantErr == nil) || readErr == nil && (!proto.Equal(&read, &want) || string(rest) != next) {
			t.Errorf("input %d: DecodeFrom returned %d frames and %v, and left %d bytes", i, len(read.GetFrames()), readErr, len(rest))
		}
		if (err == nil) != (wantErr == nil) || err == nil && !proto.Equal(&got, &want) {
			t.Errorf("input %d: Decode returned %d frames and %v, want %d and %v", i, len(got.GetFrames()), err, len(want.GetFrames()), wantErr)
		}
	}
}

func TestDecodeFromFailsOnATruncatedStream(t *testing.T) {
	wire := marshal(t, mixedBatch())
	for _, length := range []int{0, 10, ChunkBytes, len(wire) - 1} {
		if new(Batch).DecodeFrom(NewReader(bytes.NewReader(wire[:length])), len(wire)) == nil {
			t.Errorf("DecodeFrom accepted %d of %d bytes", length, len(wire))
		}
	}
}

func TestCodecKeepsTheWireFormat(t *testing.T) {
	for _, m := range []proto.Message{mixedBatch(), &Batch{Frames: []*Frame{dataFrame(1, 1)}}, &Batch{}, &Open{Source: "not pooled"}} {
		want, wire := proto.Clone(m), marshal(t, m)
		encoded, err := codec.Codec{}.Marshal(m)
		clear(NewChunk()) // another flow may get a recycled chunk at once
		if err != nil || !bytes.Equal(encoded.Materialize(), wire) {
			t.Errorf("Marshal(%T) differs from proto.Marshal, with the error %v", m, err)
		}
		got, half := m.ProtoReflect().New().Interface(), len(wire)/2
		err = codec.Codec{}.Unmarshal(mem.BufferSlice{mem.SliceBuffer(wire[:half]), mem.SliceBuffer(wire[half:])}, got)
		if err != nil || !proto.Equal(got, want) {
			t.Errorf("Unmarshal(%T) differs from proto.Unmarshal, with the error %v", m, err)
		}
	}
}
