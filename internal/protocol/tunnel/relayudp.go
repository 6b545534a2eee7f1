// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"bytes"
	"cmp"
	"errors"
	"net"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const maxDatagram = 64 << 10

var buffers = sync.Pool{New: func() any { return new([maxDatagram]byte) }}

// RelayUDP copies datagrams between the flow and a connected socket until the flow ends or the socket fails. It closes both. The result
// is why the flow was aborted, or REASON_UNSPECIFIED if the socket failed.
func (f *Flow) RelayUDP(conn *net.UDPConn) networkpb.Reason {
	defer f.Close()
	buffer := NewReceiveBuffer(conn, f.session.opts.Metrics)
	f.setWatch(buffer.sweep)
	var upload sync.WaitGroup
	var readFailed bool
	upload.Go(func() { readFailed = f.abortForSocket(f.copyFrom(buffer)) })
	writeFailed := f.abortForSocket(f.copyTo(conn))
	buffer.CountDrops()
	conn.Close()
	upload.Wait()
	if readFailed || writeFailed {
		return networkpb.Reason_REASON_UNSPECIFIED
	}
	return f.AbortReason()
}

// abortForSocket passes the error of a UDP socket to the peer. It returns false if the flow had already ended.
func (f *Flow) abortForSocket(err error) bool {
	if f.ctx.Err() != nil {
		return false
	}
	f.Abort(ReasonOfSocket(err))
	return true
}

func (f *Flow) copyTo(conn net.Conn) error {
	for {
		data, err := f.Receive()
		if err != nil {
			return err
		}
		_, err = conn.Write(data)
		// EMSGSIZE reports that an earlier datagram exceeded the path MTU and was lost. The kernel fragments from now on, so the write is
		// retried.
		if errors.Is(err, unix.EMSGSIZE) {
			f.session.opts.Metrics.Dropped(DropUndeliverable, 1)
			_, err = conn.Write(data)
		}
		if err != nil {
			f.session.opts.Metrics.Dropped(DropUndeliverable, 1)
			return err
		}
	}
}

// copyFrom sends the socket's datagrams to the flow. It holds no buffer while it waits, so an idle flow costs little memory.
func (f *Flow) copyFrom(socket *ReceiveBuffer) error {
	var data []byte
	var readErr error
	read := func(fd uintptr) (done bool) {
		buffer := buffers.Get().(*[maxDatagram]byte) //nolint:errcheck // the pool holds only this type
		defer buffers.Put(buffer)
		var n int
		n, readErr = unix.Read(int(fd), buffer[:])
		data = bytes.Clone(buffer[:max(n, 0)])
		return !errors.Is(readErr, unix.EAGAIN)
	}
	for {
		waitErr := socket.raw.Read(read)
		switch err := cmp.Or(waitErr, readErr); { // the socket reports ICMP errors as read errors
		case errors.Is(err, unix.EINTR):
		case errors.Is(err, unix.EMSGSIZE):
			f.session.opts.Metrics.Dropped(DropUndeliverable, 1)
		case err != nil:
			return err
		case !f.trySend(data):
			if err := socket.whileCongested(func() error { return f.Send(data) }); err != nil {
				return err
			}
		}
	}
}
