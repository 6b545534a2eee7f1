// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package liveness

import (
	"bytes"
	"errors"
	"net"
	"os"
	"sync"
	"syscall"

	"github.com/tombolo-dev/tombolo/internal/util/rawio"
)

// Read is like that of net.TCPConn, but uses package rawio, because the link carries the pods' traffic.
func (c *exposedConn) Read(p []byte) (n int, failed error) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Read(func(fd uintptr) (done bool) {
			n, failed = rawio.Read(fd, p)
			return !errors.Is(failed, syscall.EAGAIN) || len(p) == 0
		})
	}
	if n > 0 {
		return n, nil
	} else if err := c.socketError("read", failed); err != nil {
		return 0, err
	}
	return c.TCPConn.Read(p) // reports EOF, the deadline or Close
}

const (
	recordContent = 16 << 10
	// fullRecord is the size of a full TLS 1.3 record. No SSH packet has it, which matters because SSH may wait for its peer between two
	// packets.
	fullRecord = recordContent + 22
)

// heldBuffers holds the records that are being joined. An idle connection has no buffer.
var heldBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Write joins a full TLS record with the next one if the same call of writeJoined has more data, because crypto/tls writes each record
// separately. TLS serializes its writes, so held needs no lock.
func (c *exposedConn) Write(p []byte) (int, error) {
	if len(p) == fullRecord && c.unwritten.Load() > fullRecord {
		c.unwritten.Add(-recordContent)
		if c.held == nil {
			c.held = heldBuffers.Get().(*bytes.Buffer) //nolint:errcheck // the pool holds only this type
			c.held.Reset()
		}
		return c.held.Write(p)
	}
	c.unwritten.Add(-int64(len(p)))
	if c.held == nil {
		return c.write(p)
	}
	joined, held := c.held, c.held.Len()
	c.held = nil
	defer heldBuffers.Put(joined)
	joined.Write(p)
	n, err := c.write(joined.Bytes())
	return max(n-held, 0), err
}

// write is the counterpart of Read.
func (c *exposedConn) write(p []byte) (written int, failed error) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Write(func(fd uintptr) (done bool) {
			for failed = nil; written < len(p) && failed == nil; {
				var n int
				n, failed = rawio.Write(fd, p[written:])
				written += n
			}
			return !errors.Is(failed, syscall.EAGAIN)
		})
	}
	if err := c.socketError("write", failed); err != nil || written == len(p) {
		return written, err
	}
	n, err := c.TCPConn.Write(p[written:]) // reports the deadline or Close
	return written + n, err
}

// socketError returns a failure of the socket in the form of package net, or nil.
func (c *exposedConn) socketError(op string, err error) error {
	if err == nil || errors.Is(err, syscall.EAGAIN) {
		return nil
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.TCPConn.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, err)}
}
