// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagemirror

import (
	"errors"
	"io"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// TokenUser is the username of a CRI pull whose password is a token for the mirror. It is part of the protocol.
const TokenUser = "tombolo-mirror"

// Limits apply to the mirror's tunnel. Each flow costs the node a connection to a registry, whose socket can buffer megabytes.
var Limits = tunnel.Limits{Flows: 40, PodFlows: 40, Stalled: 40, Budget: 32 << 20, Replay: 8 << 20}

// Send copies from to a flow in full chunks, which the tunnel reuses, and calls sent with the size of each.
func Send(flow *tunnel.Flow, from io.Reader, sent func(bytes int)) error {
	for {
		chunk := networkpb.NewChunk()
		n, err := fill(chunk, from)
		if n > 0 {
			if err := flow.Send(chunk[:n]); err != nil {
				return err
			}
			sent(n)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// fill is io.ReadFull, except that it keeps the end of the data apart from a truncated HTTP body.
func fill(buffer []byte, from io.Reader) (filled int, err error) {
	for filled < len(buffer) && err == nil {
		var n int
		n, err = from.Read(buffer[filled:])
		filled += n
	}
	return filled, err
}
