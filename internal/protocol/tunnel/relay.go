// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/sockopt"
)

const (
	// socketBuffer fixes each TCP socket's receive buffer. Autotuning would let a stalled flow pin megabytes, which count against
	// the node pod's memory limit. Both sockets of a flow have nearby peers, so this size does not limit throughput.
	socketBuffer = 64 << 10
	// drainTimeout is how long data that preceded a reset may take to be delivered.
	drainTimeout = time.Second
)

// RelayTCP copies data between the flow and conn, and passes half-closes and resets through. It closes both.
func (f *Flow) RelayTCP(conn *net.TCPConn) {
	defer f.Close()
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return
	}
	// Until both directions have ended, closing the socket sends a reset. A killed process thus never signals a complete stream.
	_ = conn.SetLinger(0)
	f.setWatch((&socketWatch{flow: f, conn: conn, raw: raw}).check)
	// Failing to shrink the buffers only costs memory.
	_ = conn.SetReadBuffer(socketBuffer)
	_ = sockopt.Set(raw, unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, chunkBytes)
	defer context.AfterFunc(f.ctx, func() {
		now := time.Now() //nolint:forbidigo // socket deadlines use the real clock
		_, _ = conn.SetReadDeadline(now), conn.SetWriteDeadline(now.Add(drainTimeout))
	})()

	var writeFailed atomic.Bool
	uploaded := make(chan struct{})
	go func() {
		defer close(uploaded)
		// A failed write consumes the socket's error, after which a read returns EOF instead of the reset.
		if err := f.upload(raw); errors.Is(err, io.EOF) && !writeFailed.Load() {
			f.CloseWrite()
		} else {
			f.Abort(networkpb.Reason_REASON_RESET)
		}
	}()
	err = f.download(raw)
	if errors.Is(err, io.EOF) {
		_ = conn.CloseWrite() // the error is ignored: if the socket's peer is gone, the reading goroutine reports that
	} else {
		writeFailed.Store(true)
		if f.ctx.Err() == nil {
			// The socket's peer may have sent a response before its reset, so the read side gets time to forward it.
			timer := f.session.opts.Clock.AfterFunc(drainTimeout, func() { f.Abort(networkpb.Reason_REASON_RESET) })
			defer timer.Stop()
		}
	}
	<-uploaded
	if writeFailed.Load() || f.ctx.Err() != nil {
		f.Abort(networkpb.Reason_REASON_RESET)
	} else {
		_ = conn.SetLinger(-1)
	}
}
