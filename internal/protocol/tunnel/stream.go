// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/rawio"
	"github.com/tombolo-dev/tombolo/internal/util/sockopt"
)

// A TCP flow with high throughput is promoted to a "fast" flow, which reads several chunks per system call, and has a longer send queue and
// larger socket buffers. Other flows keep small buffers, because large ones would only add latency on a slow link.
const (
	// fastAfter is the number of bytes that a flow must send within one sweepPeriod to get the enlarged buffers.
	fastAfter = 8 << 20
	// lanFastAfter is the lower threshold at which a flow on a LAN gets the enlarged buffers. On a busy machine, a flow transfers only one
	// small buffer each time that the process is scheduled, and may never reach fastAfter.
	lanFastAfter = 1 << 20
	// burstBytes is the most data that one system call transfers. It is also the send queue limit of a high-throughput flow.
	burstBytes = rawio.MaxBuffers * chunkBytes
	// fastSocketBuffer is the SO_RCVBUF of a high-throughput flow's socket. The kernel doubles it.
	fastSocketBuffer = 256 << 10
	// fastBytes is the memory that a high-throughput flow's enlarged buffers take from Limits.Budget. The flow keeps it until it is closed,
	// because a socket cannot revoke the TCP window that it has advertised.
	fastBytes = 2*burstBytes + 2*(fastSocketBuffer-socketBuffer)
)

// upload sends a TCP socket's data to the flow. It holds no buffer while it waits, so an idle flow costs little memory.
func (f *Flow) upload(s *socket) error {
	var payloads [][]byte
	var readErr error
	chunks := 1
	read := func(fd uintptr) (done bool) {
		payloads, readErr = s.read(fd, payloads[:0], chunks)
		return !errors.Is(readErr, unix.EAGAIN)
	}
	for {
		if err := s.raw.Read(read); err != nil || readErr != nil {
			return cmp.Or(err, readErr)
		}
		if chunks == 1 && len(payloads[0]) == chunkBytes && f.becomeFast() {
			chunks = rawio.MaxBuffers
			_ = sockopt.Set(s.raw, unix.SOL_SOCKET, unix.SO_RCVBUF, fastSocketBuffer)
		}
		if err := f.sendAll(payloads); err != nil {
			return err
		}
		clear(payloads)
	}
}

func (f *Flow) sendAll(payloads [][]byte) error {
	for _, data := range payloads {
		if err := f.Send(data); err != nil {
			return err
		}
	}
	return nil
}

// becomeFast gives the flow enlarged buffers if its throughput and the memory budget allow, and reports whether it did. Such buffers take
// at most a quarter of the budget. A flow keeps them while it is idle, so half of that quarter is reserved for flows that reach fastAfter
// and not just the lower LAN threshold.
func (f *Flow) becomeFast() bool {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	a := f.session.account
	var share int
	switch {
	case f.sent >= fastAfter:
		share = a.limits.Budget / 4
	case f.sent >= lanFastAfter && f.session.opts.LAN:
		share = a.limits.Budget / 8
	}
	if f.err != nil || (a.fast+1)*fastBytes > share || a.total.used+f.usage.used+2*fastBytes > a.limits.Budget {
		return false
	}
	f.fast = true
	a.countFast(f, 1)
	return true
}

// readChunks reads at most count chunks from a socket, and appends them to payloads, which must be empty.
func readChunks(fd uintptr, payloads [][]byte, count int) ([][]byte, error) {
	for range count {
		payloads = append(payloads, networkpb.NewChunk())
	}
	n, err := rawio.Read(fd, payloads...)
	if n == 0 && err == nil {
		err = io.EOF
	}
	for i := n / chunkBytes; i < count; i++ {
		chunk := payloads[i]
		payloads[i] = nil
		// A partly filled buffer is copied to one of the exact size, because the memory limits count only the payload's length.
		if n > i*chunkBytes {
			payloads[i] = bytes.Clone(chunk[:n%chunkBytes])
		}
		networkpb.RecycleChunk(chunk)
	}
	return payloads[:(n+chunkBytes-1)/chunkBytes], err
}

// download writes the flow's data to a TCP socket. The data counts against the window until it is written.
func (f *Flow) download(s *socket) error {
	var payloads [][]byte
	var written int
	var writeErr error
	write := func(fd uintptr) (done bool) {
		written, writeErr = s.write(fd, payloads)
		return !errors.Is(writeErr, unix.EAGAIN)
	}
	for {
		var err error
		payloads, err = f.nextBurst(payloads, written)
		if err != nil {
			return err
		}
		if err := s.raw.Write(write); err != nil || writeErr != nil {
			return cmp.Or(err, writeErr)
		}
	}
}

// nextBurst returns the buffers for the next vectored write: payloads without the bytes already written, followed by more of the flow's
// received data. It blocks while there is nothing to write.
func (f *Flow) nextBurst(payloads [][]byte, written int) ([][]byte, error) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if written > 0 {
		f.consume(written)
	}
	done := 0
	for ; done < len(payloads) && written >= len(payloads[done]); done++ {
		written -= len(payloads[done])
		networkpb.RecycleChunk(payloads[done])
	}
	payloads = slices.Delete(payloads, 0, done)
	if len(payloads) > 0 {
		payloads[0] = payloads[0][written:]
	} else if err := f.awaitData(); err != nil {
		return nil, err
	}
	for len(f.inbox) > 0 && len(payloads) < rawio.MaxBuffers {
		payloads = append(payloads, shift(&f.inbox))
	}
	return payloads, nil
}
