// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"fmt"

	"github.com/containerd/errdefs"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// MaxElements limits the fields and list elements of a Batch or Segment, including nested ones. An element can have two bytes on the wire
// and a hundred in memory. Every release sends at most 512 frames in a message, each of which has at most twelve elements.
const MaxElements = 8192

var errTooManyElements = fmt.Errorf("the message has more than %d elements: %w", MaxElements, errdefs.ErrInvalidArgument)

// decoder decodes a message whose first field is frames, in several pieces.
type decoder struct {
	message  proto.Message
	frames   *[]*Frame
	elements int
}

// merge adds the fields in wire to the message. It counts them before it allocates anything.
func (d *decoder) merge(wire []byte) error {
	if err := d.count(wire, d.message.ProtoReflect().Descriptor()); err != nil {
		return err
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(wire, d.message)
}

// addPayload adds a frame, and returns its payload, which the caller must fill.
func (d *decoder) addPayload(h payloadHeader) (payload []byte, _ error) {
	d.elements++
	if d.elements > MaxElements {
		return nil, errTooManyElements
	}
	frame := &Frame{Flow: h.flow}
	if h.isPacket {
		payload = NewPacket(h.size)
		frame.Kind = &Frame_Packet{Packet: payload}
	} else {
		payload = NewChunk()
		frame.Kind = &Frame_Data{Data: payload}
	}
	*d.frames = append(*d.frames, frame)
	return payload, nil
}

// count adds the elements of an encoded message. The message types of a tunnel are not recursive.
func (d *decoder) count(wire []byte, kind protoreflect.MessageDescriptor) error {
	for len(wire) > 0 {
		number, wireType, length := protowire.ConsumeField(wire)
		if length < 0 {
			return protowire.ParseError(length)
		}
		d.elements++
		if wireType == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(wire[tagLength(wire):]) // ConsumeField has validated it
			if err := d.countValue(value, kind.Fields().ByNumber(number)); err != nil {
				return err
			}
		}
		if d.elements > MaxElements {
			return errTooManyElements
		}
		wire = wire[length:]
	}
	return nil
}

// countValue adds the elements within a length-delimited value. field is nil if it is unknown.
func (d *decoder) countValue(value []byte, field protoreflect.FieldDescriptor) error {
	switch {
	case field == nil:
	case field.Message() != nil:
		return d.count(value, field.Message())
	case field.IsPacked():
		for _, b := range value {
			if b < 0x80 { // the last byte of a varint
				d.elements++
			}
		}
	}
	return nil
}

func tagLength(field []byte) int {
	_, _, length := protowire.ConsumeTag(field)
	return length
}
