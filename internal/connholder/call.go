// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connholder

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/host/remote"
)

// call is one call, on a connection of its own.
type call struct {
	heir   *Holder
	id     uint64
	answer *os.File
	until  time.Time

	mu   sync.Mutex
	conn *net.UnixConn // nil until there is one
	over bool          // it has an answer, or will have none
	left bool
}

// invoke makes a call that goes on if this process ends meanwhile, or is about to: ctx has the cause host.ErrStopping then.
func (h *Holder) invoke(ctx context.Context, answer *os.File, method string, args, reply any, opts ...grpc.CallOption) error {
	c, err := h.begin(ctx, answer)
	if err != nil {
		return err
	}
	defer h.end(c)
	conn, err := remote.NewConn(remote.ConnOptions{Name: "containerd at " + h.socket, Dial: c.dial, Local: true})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	lasting, cancel := remote.Detach(ctx) // the runtime is told the deadline
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		switch cause := context.Cause(ctx); {
		case errors.Is(cause, host.ErrStopping):
			c.leave()
		case !errors.Is(cause, context.DeadlineExceeded): // which ends the call by itself
			cancel()
		}
	})()
	if !awaitReady(lasting, conn) {
		c.finish() // which leaves nothing to Invoke but to say why
	} else if err := c.bequeath(); err != nil {
		return err
	}
	err = conn.Invoke(lasting, method, args, reply, opts...)
	if err == nil {
		c.finish()
	}
	return err
}

// finish says that there is nothing that could go on.
func (c *call) finish() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.over = true
	if c.conn != nil {
		_ = c.conn.Close()
	}
}

// awaitReady waits until something can be said on a connection, or says that this will not be.
func awaitReady(ctx context.Context, conn *grpc.ClientConn) bool {
	for {
		switch state := conn.GetState(); state {
		case connectivity.Ready:
			return true
		case connectivity.TransientFailure, connectivity.Shutdown:
			return false
		default:
			if !conn.WaitForStateChange(ctx, state) {
				return false
			}
		}
	}
}

func (h *Holder) begin(ctx context.Context, answer *os.File) (*call, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return nil, errStopping
	}
	h.serial++
	c := &call{heir: h, id: h.serial, answer: answer}
	c.until, _ = ctx.Deadline()
	h.calls[c.id] = c
	h.underWay.Add(1)
	return c, nil
}

var errStopping = errgrpc.ToGRPC(fmt.Errorf("%w: %w", host.ErrStopping, errdefs.ErrUnavailable))

func (h *Holder) end(c *call) {
	defer h.underWay.Done()
	c.mu.Lock()
	left := c.left
	c.mu.Unlock()
	if !left {
		h.tell(will{Call: c.id, Over: true})
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.calls, c.id)
	h.left = h.left || left
}

// dial makes the connection, once: what was under way on one that broke is not made again.
func (c *call) dial(ctx context.Context) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialUnix(ctx, "unix", nil, &net.UnixAddr{Net: "unix", Name: c.heir.socket})
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left || c.over || c.conn != nil {
		return nil, errors.Join(errors.New("the connection was closed"), conn.Close())
	}
	c.conn = conn
	return conn, nil
}

// bequeath has the other process open the connection, too, before the call is made on it. Who finds the file for the answer without the mark
// knows that it was not.
func (c *call) bequeath() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left {
		return errStopping
	}
	w := will{Call: c.id}
	if !c.until.IsZero() {
		w.Until = c.until.UnixNano()
	}
	raw, err := c.conn.SyscallConn()
	if err != nil {
		return errgrpc.ToGRPC(fmt.Errorf("%w: %w", err, errdefs.ErrUnavailable))
	}
	var fds []int
	if c.answer != nil {
		if _, err := c.answer.WriteAt([]byte{begun}, 0); err != nil {
			return nil // the call ends with this process
		}
		fds = append(fds, int(c.answer.Fd()))
	}
	if err := raw.Control(func(fd uintptr) { c.heir.tell(w, append([]int{int(fd)}, fds...)...) }); err != nil {
		return errgrpc.ToGRPC(fmt.Errorf("%w: %w", err, errdefs.ErrUnavailable))
	}
	return nil
}

// leave ends the call here and nowhere else.
func (c *call) leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.over {
		return
	}
	c.left = true
	if c.conn != nil {
		_ = c.conn.Close() // the other process has it open
	}
}
