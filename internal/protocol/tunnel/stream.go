// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/rawio"
)

// A fast flow reads several chunks at a time, and has a longer queue and larger socket buffers. Other flows keep the small ones, which
// would only add latency on a slow link.
const (
	// fastAfter is the amount of data that makes a flow fast if it is sent within one sweepPeriod.
	fastAfter = 8 << 20
	// lanFastAfter is enough on a LAN. On a busy machine, a flow moves only one small buffer each time that the process gets the CPU, and
	// may never reach fastAfter.
	lanFastAfter = 1 << 20
	// burstBytes is the most data that one system call moves, and maxQueued of a fast flow.
	burstBytes = rawio.MaxBuffers * chunkBytes
	// fastSocketBuffer is socketBuffer of a fast flow. The kernel doubles it.
	fastSocketBuffer = 256 << 10
	// fastBytes is what a fast flow takes from Limits.Budget until it is closed, because a socket cannot revoke its window.
	fastBytes = 2*burstBytes + 2*(fastSocketBuffer-socketBuffer)
)

// upload sends a TCP socket's data to the flow. It holds no buffer while it waits, so an idle flow costs little memory.
func (f *Flow) upload(raw syscall.RawConn) error {
	var payloads [][]byte
	var readErr error
	chunks := 1
	read := func(fd uintptr) (done bool) {
		payloads, readErr = readChunks(fd, payloads[:0], chunks)
		return !errors.Is(readErr, unix.EAGAIN)
	}
	for {
		if err := raw.Read(read); err != nil || readErr != nil {
			return cmp.Or(err, readErr)
		}
		if chunks == 1 && len(payloads[0]) == chunkBytes && f.becomeFast() {
			chunks = rawio.MaxBuffers
			_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUF, fastSocketBuffer) })
		}
		for _, data := range payloads {
			if err := f.Send(data); err != nil {
				return err
			}
		}
		clear(payloads)
	}
}

// becomeFast reports whether the flow has just become fast. Fast flows get at most a quarter of the budget. Half of that is kept
// for those that reach fastAfter, because a flow stays fast while it is idle.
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

// readChunks reads at most count chunks from a socket, and appends them to the empty payloads.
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
		// A chunk that is not full would use more memory than the limits count.
		if payloads[i] = nil; n > i*chunkBytes {
			payloads[i] = bytes.Clone(chunk[:n%chunkBytes])
		}
		networkpb.RecycleChunk(chunk)
	}
	return payloads[:(n+chunkBytes-1)/chunkBytes], err
}

// download writes the flow's data to a TCP socket. The data counts against the window until it is written.
func (f *Flow) download(raw syscall.RawConn) error {
	var payloads [][]byte
	var written int
	var writeErr error
	write := func(fd uintptr) (done bool) {
		written, writeErr = rawio.Write(fd, payloads...)
		return !errors.Is(writeErr, unix.EAGAIN)
	}
	for {
		var err error
		if payloads, err = f.nextBurst(payloads, written); err != nil {
			return err
		}
		if err := raw.Write(write); err != nil || writeErr != nil {
			return cmp.Or(err, writeErr)
		}
	}
}

// nextBurst removes the written bytes from a burst, and refills it from the inbox. It waits for data if both are empty.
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
	if payloads = slices.Delete(payloads, 0, done); len(payloads) > 0 {
		payloads[0] = payloads[0][written:]
	} else if err := f.awaitData(); err != nil {
		return nil, err
	}
	for len(f.inbox) > 0 && len(payloads) < rawio.MaxBuffers {
		payloads = append(payloads, shift(&f.inbox))
	}
	return payloads, nil
}
