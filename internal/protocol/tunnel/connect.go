// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const dialTimeout = 10 * time.Second

var errResumed = errors.New("a connection that exists as packets cannot become a flow")

// Connect dials an address for a flow that the peer opened, reports the result, and relays the flow until it ends.
func (f *Flow) Connect(dialer net.Dialer, to netip.AddrPort) {
	f.relay(f.dial(dialer, to))
}

func (f *Flow) dial(dialer net.Dialer, to netip.AddrPort) (net.Conn, error) {
	if f.offer.Resumes() {
		return nil, errResumed
	}
	dialer.Timeout, dialer.KeepAlive = dialTimeout, time.Minute
	// An abort does not cancel a UDP dial, so that the datagrams received before the abort are still delivered.
	ctx := context.WithoutCancel(f.ctx)
	if f.isStream() {
		ctx, dialer.Control = f.ctx, ResetOnClose(dialer.Control)
	}
	return dialer.DialContext(ctx, f.Protocol.Network(), to.String())
}

// relay reports the result of a dial to the peer, and relays the connection until the flow ends.
func (f *Flow) relay(conn net.Conn, err error) {
	if err != nil {
		f.Abort(ReasonOfSocket(err))
		return
	}
	f.Confirm()
	switch conn := conn.(type) {
	case *net.TCPConn:
		f.RelayTCP(conn)
	case *net.UDPConn:
		f.RelayUDP(conn)
	}
}

// ReasonOfSocket maps the error of a dial or of a UDP socket to the abort reason that is sent to the peer.
func ReasonOfSocket(err error) networkpb.Reason {
	var timeout net.Error
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return networkpb.Reason_REASON_REFUSED
	case errors.As(err, &timeout) && timeout.Timeout():
		return networkpb.Reason_REASON_TIMEOUT
	default:
		return networkpb.Reason_REASON_UNREACHABLE
	}
}

// Forward continues a flow that the peer opened on another tunnel, and relays it until it ends. The next hop's confirmation or refusal
// is passed back, so the client still sees the backend's real response.
func (f *Flow) Forward(open func(Target) (*Flow, error), to Target) {
	next, err := open(to)
	if err != nil {
		f.Abort(ReasonOf(err))
		return
	}
	defer next.Close()
	// A new UDP flow does not wait for the next hop's confirmation, which would delay a datagram by a round trip.
	if f.isStream() || f.offer.Resumes() {
		stop := context.AfterFunc(f.ctx, next.Close)
		err := next.AwaitConfirmation()
		stop()
		if err != nil {
			f.Abort(ReasonOf(err))
			return
		}
	}
	f.Splice(next)
}

// Splice confirms a flow that the peer opened, and relays it to its next hop until it ends. The caller must close next.
func (f *Flow) Splice(next *Flow) {
	f.Confirm()
	var copying sync.WaitGroup
	for from, to := range map[*Flow]*Flow{f: next, next: f} {
		// The copying goroutine misses an abort after a half-close, or while it is blocked by flow control.
		abortNext := func() { to.Abort(from.AbortReason()) }
		defer context.AfterFunc(from.lifetime, func() { f.session.opts.Clock.AfterFunc(drainTimeout, abortNext) })()
		if from.isStream() {
			defer context.AfterFunc(from.ctx, func() { to.abortAfterFlush(from.AbortReason()) })()
			from.forwardKeepAlive(to)
		}
		copying.Go(func() { from.copyToFlow(to) })
	}
	copying.Wait()
}

// copyToFlow passes the flow's data, and then its half-close or abort, to another flow.
func (f *Flow) copyToFlow(to *Flow) {
	fast := false
	for {
		data, err := f.Receive()
		if !fast && f.isStream() && len(data) == chunkBytes {
			fast = to.becomeFast()
		}
		switch {
		case errors.Is(err, io.EOF):
			to.CloseWrite()
			return
		case err != nil:
			to.Abort(ReasonOf(err))
			return
		case to.Send(data) != nil:
			return
		}
	}
}

// AbortReason returns why a flow has ended.
func (f *Flow) AbortReason() networkpb.Reason {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	return ReasonOf(f.err)
}

// ReasonOf returns the reason of an AbortError, and REASON_UNREACHABLE for any other error.
func ReasonOf(err error) networkpb.Reason {
	if abort, ok := errors.AsType[AbortError](err); ok {
		return networkpb.Reason(abort)
	}
	return networkpb.Reason_REASON_UNREACHABLE
}

// Pipe returns the two ends of an in-memory tunnel, which fail when ctx is done.
func Pipe(ctx context.Context) (Stream, Stream) {
	there, back := make(chan *networkpb.Batch), make(chan *networkpb.Batch)
	return pipe{ctx, there, back}, pipe{ctx, back, there}
}

type pipe struct {
	ctx     context.Context
	out, in chan *networkpb.Batch
}

func (p pipe) Send(batch *networkpb.Batch) error {
	select {
	case p.out <- batch:
		return nil
	case <-p.ctx.Done():
		return p.ctx.Err()
	}
}

func (p pipe) Recv() (*networkpb.Batch, error) {
	select {
	case batch := <-p.in:
		return batch, nil
	case <-p.ctx.Done():
		return nil, p.ctx.Err()
	}
}
