// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package streaming

import (
	"io"

	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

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

// Write blocks while the peer does not read.
func (s *Stream) Write(data []byte) (int, error) { return s.Flow.Write(data) }

// ReadFrom implements io.ReaderFrom.
func (s *Stream) ReadFrom(r io.Reader) (int64, error) { return s.Flow.ReadFrom(r) }

// WriteMessage sends a message behind its size.
func (s *Stream) WriteMessage(message proto.Message) error {
	_, err := protodelim.MarshalTo(s, message)
	return err
}

// ReadMessage receives a message that the peer sent with WriteMessage.
func (s *Stream) ReadMessage(message proto.Message) error {
	return protodelim.UnmarshalOptions{MaxSize: maxMessageBytes}.UnmarshalFrom(s, message)
}
