// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"sync"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

const (
	// initialWindow is the credit that each direction of a TCP flow always has. It is part of the protocol.
	initialWindow = 16 << 10
	// openingWindow is the window of a new flow if the budget allows it, so that a typical response takes one round trip.
	openingWindow = 128 << 10
	// chunkBytes is the largest payload of a TCP flow's frame.
	chunkBytes = networkpb.ChunkBytes
	// maxQueued is the amount of unsent data at which a flow's sender blocks.
	maxQueued = 32 << 10
)

// Target identifies a flow as the pod addressed it.
type Target struct {
	Protocol            networkpb.Protocol
	Source, Destination netip.AddrPort
}

// IsDNS reports whether the flow goes to the port of DNS.
func (t Target) IsDNS() bool { return t.Destination.Port() == dnsPort }

// AbortError is the error of all operations on an aborted flow.
type AbortError networkpb.Reason

func (e AbortError) Error() string { return "flow aborted: " + reasonLabel(networkpb.Reason(e)) }

// Flow is one TCP connection, UDP session or ICMP echo in a tunnel.
type Flow struct {
	Target
	session *Session
	pod     *pod
	usage   *usage // of the source, in all Sessions of the Account
	id      uint64
	serial  uint64 // orders the flows of the Account by age
	own     bool   // whether this end opened the flow
	ctx     context.Context
	cancel  context.CancelFunc
	changed sync.Cond

	opened, closed       bool
	finSent, finReceived bool
	err                  error
	idleSweeps           int
	// heldSweeps counts the consecutive sweeps at which a TCP flow has held data.
	heldSweeps int

	// source counts the flow against its quota, or is nil once the flow has left it. place is a UDP flow's element in a list of source.
	source   *source
	place    *list.Element
	answered bool

	// watch, if set, is called after each sweep without the Session's lock.
	watch func()
	// These are set once the application at this end, and at the far end, is known to use TCP keepalive.
	keepAliveSent, keepAliveReceived bool

	// Sending.
	credit int
	outbox []*networkpb.Frame
	queued int // cost of the frames in the scheduler
	urgent int // number of frames in the urgent queue that the outbox must not overtake
	sent   int // bytes since the last sweep
	fast   bool
	// borrowed is the part of charged that pays for the queued datagrams beyond maxQueued.
	borrowed int

	// Receiving. The window is the sum of the peer's credit, the data in flight, buffered and unreturned.
	inbox      [][]byte
	window     int
	buffered   int
	unreturned int // consumed, but not yet returned as credit
	charged    int // to Limits.Budget
}

// Context is canceled when the flow is aborted or closed.
func (f *Flow) Context() context.Context { return f.ctx }

func (f *Flow) isStream() bool { return f.Protocol == networkpb.Protocol_PROTOCOL_TCP }

// isIdle reports whether the flow has moved no data in the last seconds.
func (f *Flow) isIdle() bool { return f.idleSweeps > stalledSweeps }

// holdsData reports whether a TCP flow has unread or unsent data. A queued FIN costs only frameOverhead, and pins no socket buffer.
func (f *Flow) holdsData() bool {
	return f.buffered > 0 || f.credit == 0 || f.queued > frameOverhead
}

// isStalled reports whether an open TCP flow has held data for a while without making progress. Its idle time alone would count a
// long-idle flow as soon as a message arrives.
func (f *Flow) isStalled() bool {
	return f.err == nil && f.isIdle() && f.holdsData() && f.heldSweeps > stalledSweeps
}

// Confirm reports to the opener that the destination accepted the flow.
func (f *Flow) Confirm() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.opened = true; f.err == nil {
		f.session.out.announce(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Opened{Opened: true}})
		f.resize(openingWindow)
	}
}

// AwaitConfirmation returns nil once the peer has confirmed the flow, even if it was aborted afterwards.
func (f *Flow) AwaitConfirmation() error {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	for !f.opened {
		if f.err != nil {
			return f.err
		}
		f.changed.Wait()
	}
	return nil
}

// Send queues stream data or one datagram, and blocks while the flow lacks credit or queue space. It takes ownership of data.
func (f *Flow) Send(data []byte) error {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if !f.isStream() {
		return f.sendDatagram(data)
	}
	limit := maxQueued
	if f.fast {
		limit = burstBytes
	}
	for {
		for f.err == nil && (f.queued >= limit || f.credit == 0) {
			f.changed.Wait()
		}
		if f.err != nil {
			return f.err
		}
		n := min(len(data), f.credit, chunkBytes)
		f.credit -= n
		f.enqueueData(data[:n:n])
		if data = data[n:]; len(data) == 0 {
			return nil
		}
	}
}

func (f *Flow) enqueueData(data []byte) {
	f.sent, f.idleSweeps = f.sent+len(data), 0
	f.session.idleSweeps = 0
	f.touch(true)
	f.session.out.enqueue(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Data{Data: data}})
	f.session.opts.Metrics.sent.Add(float64(len(data)))
}

// Receive returns the next stream data or datagram. It returns io.EOF after the peer's half-close. Data that arrived before an
// abort is returned before the error.
func (f *Flow) Receive() ([]byte, error) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if err := f.awaitData(); err != nil {
		return nil, err
	}
	data := shift(&f.inbox)
	if f.isStream() {
		f.consume(len(data))
	} else {
		f.idleSweeps = 0
		f.charge(-cost(data))
	}
	return data, nil
}

// awaitData blocks until the inbox has data, or returns why it will get none.
func (f *Flow) awaitData() error {
	for len(f.inbox) == 0 {
		switch {
		case f.err != nil:
			return f.err
		case f.finReceived:
			return io.EOF
		}
		f.changed.Wait()
	}
	return nil
}

// consume records that stream data has left the flow.
func (f *Flow) consume(bytes int) {
	f.idleSweeps = 0
	f.buffered -= bytes
	f.unreturned += bytes
	f.returnCredit()
}

// CloseWrite half-closes a TCP flow.
func (f *Flow) CloseWrite() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.err == nil && !f.finSent {
		f.finSent = true
		f.session.out.enqueue(f, &networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Fin{Fin: true}})
	}
}

// Abort ends both directions after the data that is already queued. It does nothing if the flow has ended.
func (f *Flow) Abort(reason networkpb.Reason) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	f.abort(reason)
}

// AbortIfIdle is like Abort, but spares a flow that has moved data in the last seconds.
func (f *Flow) AbortIfIdle(reason networkpb.Reason) {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.isIdle() {
		f.abort(reason)
	}
}

// Close releases the flow, and aborts it unless both directions have ended. It is idempotent.
func (f *Flow) Close() {
	f.session.mu.Lock()
	defer f.session.mu.Unlock()
	if f.closed {
		return
	}
	if f.finSent && f.finReceived {
		f.fail(networkpb.Reason_REASON_UNSPECIFIED)
	}
	f.abort(networkpb.Reason_REASON_UNSPECIFIED)
	if !f.isStream() {
		f.countUndelivered()
	}
	f.closed, f.inbox = true, nil
	f.session.remove(f)
}

func (f *Flow) abort(reason networkpb.Reason) {
	if f.err == nil {
		f.session.out.enqueue(f, abortFrame(f.id, reason))
		f.fail(reason)
	}
}

// fail ends the flow at this end only.
func (f *Flow) fail(reason networkpb.Reason) {
	if f.err == nil {
		f.err = AbortError(reason)
		f.session.opts.Metrics.aborted(reason, f.opened)
		if f.cancel(); !f.isStream() { // the flow that replaces it may be next in the batch
			f.leaveQuota()
		}
		f.changed.Broadcast()
	}
}

func abortFrame(id uint64, reason networkpb.Reason) *networkpb.Frame {
	return &networkpb.Frame{Flow: id, Kind: &networkpb.Frame_Abort{Abort: reason}}
}

// handle applies a frame from the peer. An error is a protocol violation.
func (f *Flow) handle(frame *networkpb.Frame) error {
	defer f.changed.Broadcast()
	switch kind := frame.GetKind().(type) {
	case *networkpb.Frame_Opened:
		f.opened = true
	case *networkpb.Frame_Data:
		return f.buffer(kind.Data)
	case *networkpb.Frame_Credit:
		f.credit += int(kind.Credit)
		f.keepAliveReceived = f.keepAliveReceived || kind.Credit == 0
	case *networkpb.Frame_Release:
		n := int(kind.Release)
		if n > f.window-max(initialWindow, f.buffered+f.unreturned) {
			return fmt.Errorf("flow %d released credit that it does not hold", f.id)
		}
		f.window -= n
		f.charge(-n)
		f.returnCredit()
	case *networkpb.Frame_Fin:
		f.finReceived = true
	case *networkpb.Frame_Abort:
		f.fail(kind.Abort)
	}
	return nil
}

// buffer adds received data to the inbox.
func (f *Flow) buffer(data []byte) error {
	f.session.opts.Metrics.received.Add(float64(len(data)))
	f.session.idleSweeps = 0
	if !f.isStream() {
		f.bufferDatagram(data)
		return nil
	}
	if f.buffered += len(data); f.buffered+f.unreturned > f.window {
		return errors.New("data exceeds the flow's credit")
	}
	// Small frames are merged, because each element of the inbox costs memory that the window does not count.
	if last := len(f.inbox) - 1; last >= 0 && len(f.inbox[last])+len(data) <= smallFrame {
		f.inbox[last] = append(f.inbox[last], data...)
	} else {
		f.inbox = append(f.inbox, data)
	}
	return nil
}

// returnCredit grants credit once a quarter of the window is consumed. While the reader keeps up, the window grows by the
// consumed bytes, so it doubles per round trip.
func (f *Flow) returnCredit() {
	switch {
	case f.unreturned < f.window/4:
	case f.buffered < f.window/2:
		f.resize(f.window + f.unreturned)
	default:
		f.resize(f.window)
	}
}

// resize moves a TCP flow's window toward want and grants the resulting credit. A flow gets at most a quarter of the free budget
// less its pod's usage. Flows therefore converge on equal windows, and one pod never holds more than half of the budget.
func (f *Flow) resize(want int) {
	if !f.isStream() || f.err != nil {
		return
	}
	s := f.session
	share := (s.account.limits.Budget - s.account.total.used - f.usage.used + 2*f.charged) / 4
	window := max(min(want, initialWindow+share), initialWindow, f.window-f.unreturned) // granted credit cannot be revoked
	credit := f.unreturned + window - f.window
	f.charge(window - f.window)
	f.window, f.unreturned = window, 0
	if credit > 0 {
		s.out.control(&networkpb.Frame{Flow: f.id, Kind: &networkpb.Frame_Credit{Credit: uint32(credit)}}) //nolint:gosec // at most Limits.Budget
	}
}

func (f *Flow) charge(bytes int) {
	f.charged += bytes
	f.usage.used += bytes
	f.session.account.total.used += bytes
}
