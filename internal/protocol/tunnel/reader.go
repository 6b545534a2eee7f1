// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "github.com/tombolo-dev/tombolo/internal/protocol/networkpb"

// Reader adapts a TCP flow to io.Reader. It returns io.EOF after the peer's half-close.
type Reader struct {
	Flow *Flow
	// payload is the data of the last Receive, and unread the part of it that Read has not returned yet.
	payload, unread []byte
}

func (r *Reader) Read(p []byte) (n int, err error) {
	for len(r.unread) == 0 {
		networkpb.RecycleChunk(r.payload)
		r.payload, err = r.Flow.Receive()
		if err != nil {
			return 0, err
		}
		r.unread = r.payload
	}
	n = copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// ReadByte implements io.ByteReader.
func (r *Reader) ReadByte() (byte, error) {
	var one [1]byte
	_, err := r.Read(one[:])
	return one[0], err
}
