// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package streaming

import (
	"slices"

	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const (
	maxFlows        = 4096
	maxMessageBytes = 4 << 10
)

// Limits apply to the tunnel. All flows may be stalled, so that a client that pauses, such as a pager, is never reset.
var Limits = tunnel.Limits{Flows: maxFlows, PodFlows: maxFlows, Stalled: maxFlows, Budget: 32 << 20, Replay: 8 << 20}

// Stream reads and writes the data of a flow. It supports one reader and one writer at a time.
type Stream struct{ tunnel.Reader }

// NewStream returns the Stream of a TCP flow.
func NewStream(flow *tunnel.Flow) *Stream { return &Stream{tunnel.Reader{Flow: flow}} }

// Write blocks while the peer does not read. It copies data, because the tunnel keeps each payload until the peer acknowledges it.
func (s *Stream) Write(data []byte) (written int, _ error) {
	for chunk := range slices.Chunk(data, networkpb.ChunkBytes) {
		if err := s.Flow.Send(networkpb.CopyPayload(chunk)); err != nil {
			return written, err
		}
		written += len(chunk)
	}
	return written, nil
}

// WriteMessage sends a message behind its size.
func (s *Stream) WriteMessage(message proto.Message) error {
	_, err := protodelim.MarshalTo(s, message)
	return err
}

// ReadMessage receives a message that the peer sent with WriteMessage.
func (s *Stream) ReadMessage(message proto.Message) error {
	return protodelim.UnmarshalOptions{MaxSize: maxMessageBytes}.UnmarshalFrom(s, message)
}
