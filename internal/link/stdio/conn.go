// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stdio

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// conn adapts stdin and stdout to a net.Conn.
type conn struct {
	in  io.Reader
	out io.Writer
	// onClose is called once, when the connection is closed.
	onClose func()
	once    sync.Once
	err     error
}

var _ net.Conn = (*conn)(nil)

// interruptible returns a non-blocking duplicate of an *os.File, so that Close interrupts pending I/O if the file is pollable.
func interruptible[T any](stream T) (T, error) {
	file, ok := any(stream).(*os.File)
	if !ok {
		return stream, nil
	}
	fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return stream, fmt.Errorf("opening %s: %w", file.Name(), err)
	}
	if err := unix.SetNonblock(fd, true); err != nil {
		return stream, errors.Join(fmt.Errorf("opening %s: %w", file.Name(), err), unix.Close(fd))
	}
	dup, _ := any(os.NewFile(uintptr(fd), file.Name())).(T)
	return dup, nil
}

// Read reads from stdin.
func (c *conn) Read(p []byte) (int, error) { return c.in.Read(p) }

// Write writes to stdout.
func (c *conn) Write(p []byte) (int, error) { return c.out.Write(p) }

// Close closes both streams.
func (c *conn) Close() error {
	c.once.Do(func() {
		for _, stream := range []any{c.in, c.out} {
			if closer, ok := stream.(io.Closer); ok {
				c.err = errors.Join(c.err, closer.Close())
			}
		}
		c.onClose()
	})
	return c.err
}

// addr is the placeholder address of both peers.
type addr struct{}

// Network returns "stdio".
func (addr) Network() string { return "stdio" }

// String returns "stdio".
func (addr) String() string { return "stdio" }

// LocalAddr returns "stdio".
func (c *conn) LocalAddr() net.Addr { return addr{} }

// RemoteAddr returns "stdio".
func (c *conn) RemoteAddr() net.Addr { return addr{} }

// SetDeadline sets both deadlines.
func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetReadDeadline returns os.ErrNoDeadline if stdin does not support deadlines.
func (c *conn) SetReadDeadline(t time.Time) error {
	if in, ok := c.in.(interface{ SetReadDeadline(time.Time) error }); ok {
		return in.SetReadDeadline(t)
	}
	return os.ErrNoDeadline
}

// SetWriteDeadline returns os.ErrNoDeadline if stdout does not support deadlines.
func (c *conn) SetWriteDeadline(t time.Time) error {
	if out, ok := c.out.(interface{ SetWriteDeadline(time.Time) error }); ok {
		return out.SetWriteDeadline(t)
	}
	return os.ErrNoDeadline
}
