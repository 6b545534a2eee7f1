// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package peer

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

const (
	// restartGrace is how long new flows wait for a gateway that is known to exist. A NetworkPolicy may deny them on the direct path.
	restartGrace = 30 * time.Second
	// dnsGrace replaces it for DNS, on which all other traffic depends, and whose servers usually admit every pod.
	dnsGrace = time.Second
	// holdTimeout is how long one flow waits. The client's retransmission then starts another, which may get another endpoint.
	holdTimeout = handshakeTimeout + time.Second
	// The bounds of the time between two attempts to connect.
	minRedialDelay, maxRedialDelay = 200 * time.Millisecond, 10 * time.Second
)

var (
	errPending = errors.New("the gateway is expected to respond soon")
	errSilent  = errors.New("the gateway has not responded yet")
)

// outage is a period without a connection to a gateway.
type outage struct {
	since time.Time
	// err is the result of the last attempt to connect, or nil during the first.
	err error
	// exists is set if a gateway has responded at the start of the period.
	exists bool
}

// failed returns the outage after a failed attempt.
func (o outage) failed(err error) outage {
	// A gateway refuses a node that has just started until it has seen the node's new key.
	if o.err == nil && (errors.Is(err, errRefused) || errors.Is(err, errThrottled)) {
		o.exists = true
	}
	o.err = err
	return o
}

// patience returns until when a flow waits for the gateway instead of taking the direct path.
func (o outage) patience(target tunnel.Target) time.Time {
	switch {
	case o.err != nil && !o.exists:
		return o.since
	case target.IsDNS():
		return o.since.Add(dnsGrace)
	}
	return o.since.Add(restartGrace)
}

// gatewayLink is the state of a node's connection to one gateway.
type gatewayLink struct {
	clock clock.Clock

	mu      sync.Mutex
	session *tunnel.Session // nil during the outage
	outage  outage
	changed chan struct{} // closed and replaced when either changes
	flows   int
	usedAt  time.Time
	// bypassing holds the UDP flows on the direct path. They end once the gateway responds, because a client that a NetworkPolicy denies
	// would keep its flow forever.
	bypassing map[*tunnel.Flow]struct{}
}

func newGatewayLink(clk clock.Clock) *gatewayLink {
	return &gatewayLink{clock: clk, outage: outage{since: clk.Now()}, changed: make(chan struct{}), bypassing: map[*tunnel.Flow]struct{}{}}
}

func (l *gatewayLink) acquire() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flows++
}

func (l *gatewayLink) release(flow *tunnel.Flow) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flows--
	l.usedAt = l.clock.Now()
	delete(l.bypassing, flow)
}

func (l *gatewayLink) inUse() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.flows > 0
}

func (l *gatewayLink) idle() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.flows == 0 && l.clock.Since(l.usedAt) >= idleTimeout
}

func (l *gatewayLink) setConnected(session *tunnel.Session) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.session = session
	for flow := range l.bypassing {
		flow.Abort(networkpb.Reason_REASON_UNSPECIFIED)
	}
	l.notify()
}

func (l *gatewayLink) setFailed(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.session != nil {
		l.session = nil
		l.outage = outage{since: l.clock.Now(), exists: true}
	}
	l.outage = l.outage.failed(err)
	l.notify()
}

func (l *gatewayLink) notify() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// redialDelay prolongs an outage by about a tenth.
func (l *gatewayLink) redialDelay() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return min(max(l.clock.Since(l.outage.since)/10, minRedialDelay), maxRedialDelay)
}

// await returns the session for a flow. The error is errPending if the client must retry, and otherwise why the flow must take the
// direct path.
func (l *gatewayLink) await(ctx context.Context, flow *tunnel.Flow) (*tunnel.Session, error) {
	start := l.clock.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.session == nil {
		patience := l.outage.patience(flow.Target).Sub(l.clock.Now())
		if patience <= 0 {
			if flow.Protocol == networkpb.Protocol_PROTOCOL_UDP && !flow.IsDNS() {
				l.bypassing[flow] = struct{}{}
			}
			return nil, cmp.Or(l.outage.err, errSilent)
		}
		hold := holdTimeout - l.clock.Since(start)
		if hold <= 0 || ctx.Err() != nil {
			return nil, errPending
		}
		l.awaitChange(ctx, min(patience, hold))
	}
	return l.session, nil
}

// awaitChange releases the mutex while it waits.
func (l *gatewayLink) awaitChange(ctx context.Context, timeout time.Duration) {
	changed := l.changed
	l.mu.Unlock()
	defer l.mu.Lock()
	timer := l.clock.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C():
	case <-ctx.Done():
	}
}
