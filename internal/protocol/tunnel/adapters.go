// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"io"
	"net"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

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

// WriteTo writes the flow's data to w until the peer's half-close. A socket gets all data that has arrived in one system call.
func (r *Reader) WriteTo(w io.Writer) (total int64, _ error) {
	if len(r.unread) > 0 {
		n, err := w.Write(r.unread)
		r.unread, total = r.unread[n:], int64(n)
		if err != nil {
			return total, err
		}
	}
	var payloads [][]byte
	for written := int64(0); ; total += written {
		var err error
		payloads, err = r.Flow.nextBurst(payloads, int(written))
		if errors.Is(err, io.EOF) {
			return total, nil
		}
		if err != nil {
			return total, err
		}
		burst := net.Buffers(slices.Clone(payloads)) // the write modifies it
		written, err = burst.WriteTo(w)
		if err != nil {
			r.Flow.discard(payloads)
			return total + written, err
		}
	}
}

// discard returns the credit of payloads that nextBurst has returned, and that will not be written.
func (f *Flow) discard(payloads [][]byte) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	for _, data := range payloads {
		f.consume(len(data))
	}
}

// Write sends data on a TCP flow, and blocks while the peer does not read. It copies data, because the tunnel keeps each payload until the
// peer acknowledges it.
func (f *Flow) Write(data []byte) (written int, _ error) {
	if len(data) >= chunkBytes {
		f.becomeFast()
	}
	for chunk := range slices.Chunk(data, chunkBytes) {
		if err := f.Send(networkpb.CopyPayload(chunk)); err != nil {
			return written, err
		}
		written += len(chunk)
	}
	return written, nil
}

// ReadFrom sends the data of r on a TCP flow, until EOF. It enlarges its buffer when the memory budget has granted that.
func (f *Flow) ReadFrom(r io.Reader) (total int64, _ error) {
	buffer := make([]byte, 2*chunkBytes)
	for {
		n, readErr := r.Read(buffer)
		written, err := f.Write(buffer[:n])
		total += int64(written)
		switch {
		case err != nil:
			return total, err
		case errors.Is(readErr, io.EOF):
			return total, nil
		case readErr != nil:
			return total, readErr
		case n == len(buffer) && n < burstBytes && f.becomeFast():
			buffer = make([]byte, burstBytes)
		}
	}
}
