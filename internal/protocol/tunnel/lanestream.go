// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	sizeBytes = 4
	// maxSegmentBytes is the largest encoded segment that a receiver accepts. It is part of the wire protocol.
	maxSegmentBytes = 1 << 20
)

// laneStream implements SegmentStream on a net.Conn. Each segment is a protobuf message with a 4-byte length prefix.
type laneStream struct {
	conn   net.Conn
	reader *bufio.Reader
	size   [sizeBytes]byte
}

func newLaneStream(conn net.Conn) *laneStream {
	return &laneStream{conn: conn, reader: networkpb.NewReader(conn)}
}

// Send writes one segment. On an error it closes the connection, so that Recv fails too.
func (l *laneStream) Send(segment *networkpb.Segment) error {
	buffer := networkpb.NewWireBuffer()
	defer networkpb.RecycleWireBuffer(buffer)
	wire, err := proto.MarshalOptions{}.MarshalAppend(append((*buffer)[:0], make([]byte, sizeBytes)...), segment)
	if err == nil {
		*buffer = wire
		binary.BigEndian.PutUint32(wire, uint32(len(wire)-sizeBytes)) //nolint:gosec // a segment holds about one batch
		_, err = liveness.WriteJoined(l.conn, wire)
	}
	if err != nil {
		_ = l.conn.Close()
	}
	return err
}

func (l *laneStream) Recv() (*networkpb.Segment, error) {
	if _, err := io.ReadFull(l.reader, l.size[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(l.size[:])
	if size > maxSegmentBytes {
		return nil, violation(fmt.Errorf("a segment has %d bytes", size))
	}
	segment := &networkpb.Segment{}
	return segment, segment.DecodeFrom(l.reader, int(size))
}
