// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/containerd/errdefs"
)

// Protocol is the ALPN name of the join protocol. After the handshake, the host sends one JSON request and the node one response.
const Protocol = "tombolo-join/1"

// maxMessage is the size limit of a request or response, in bytes.
const maxMessage = 32 << 10

// wireRequest is a join request or, without a token, a renewal request that the host's TLS certificate authenticates.
type wireRequest struct {
	TokenID string `json:"tokenID,omitempty"`
	Secret  []byte `json:"secret,omitempty"`
	// Request is the PEM-encoded CSR.
	Request []byte `json:"request"`
}

// wireResponse holds the PEM-encoded certificate and CA certificate, or the reason for the rejection.
type wireResponse struct {
	Certificate []byte `json:"certificate,omitempty"`
	Authority   []byte `json:"authority,omitempty"`
	Refusal     string `json:"refusal,omitempty"`
}

func send(w io.Writer, message any) error {
	data, err := json.Marshal(message)
	if err != nil {
		return fmt.Errorf("encoding a message: %w", err)
	}
	_, err = w.Write(append(data, '\n'))
	return err
}

// receive reads one message. Errors are InvalidArgument. Unknown fields are ignored, because the peer may run a newer release.
func receive(r io.Reader, into any) error {
	limited := &io.LimitedReader{R: r, N: maxMessage}
	if err := json.NewDecoder(limited).Decode(into); err != nil {
		if limited.N == 0 {
			return fmt.Errorf("the join message has more than %d bytes: %w", maxMessage, errdefs.ErrInvalidArgument)
		}
		return fmt.Errorf("reading a message: %w: %w", err, errdefs.ErrInvalidArgument)
	}
	return nil
}
