// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// shutdownTimeout is how long a closing tunnel waits for the peer to confirm the shutdown.
const shutdownTimeout = time.Second

// The reasons for which a Resumable ends by itself.
var (
	errPeerEnded = fmt.Errorf("the peer ended the tunnel: %w", errdefs.ErrUnavailable)
	errTimedOut  = fmt.Errorf("the link did not return within its timeout: %w", errdefs.ErrUnavailable)
	errFenced    = fmt.Errorf("another node process has taken over the host: %w", errdefs.ErrUnavailable)
)

// ResumableOptions configure a Resumable. Only Fenced is optional.
type ResumableOptions struct {
	Options
	Hub *lanes.Hub
	// Timeout is how long the tunnel survives without its main connection, measured from the last data received.
	Timeout time.Duration
	// Fenced reports whether another node process has taken over the host. The tunnel polls it, and closes once it returns true.
	Fenced func() bool
	Logger *slog.Logger
}

// Resumable is a Session that sends over a changing set of connections (carriers): a streaming RPC on the main connection between node and
// host, and additional mTLS connections (lanes). It retransmits the frames of a connection that stalls or closes, so flows survive
// reconnects.
type Resumable struct {
	*Session
	opts ResumableOptions
	// ctx is canceled when the tunnel closes. carrierCtx keeps its connections open a little longer, so that the peer can be notified.
	ctx, carrierCtx context.Context
	cancel          context.CancelCauseFunc
	closeCarriers   context.CancelFunc
	// changed triggers an immediate check of the tunnel's connections by the supervise goroutine.
	changed chan struct{}
	// open counts the tunnel's open connections, so that shutdown can wait for them.
	open sync.WaitGroup

	// The Session's mutex guards the remaining fields.
	credentials *lanes.Credentials // the tunnel's ID and key; nil until the first handshake
	unregister  func()
	main        *carrier
	// lanes holds the additional connections, newest first, because a network change may have broken the older ones.
	lanes []*carrier
	// mainLostAt is when the main connection was lost. receivedAt is the latest time at which a connection that is now closed received
	// data.
	mainLostAt, receivedAt time.Time
	// activeAt is when the tunnel last sent or received pod traffic.
	activeAt time.Time
	// bulkSince is when the tunnel last had no bulk data to send.
	bulkSince time.Time
	// checksIdle is set while no data is in flight, and the connections are therefore checked less often than every busyPeriod.
	checksIdle bool
	outgoing   replay
	incoming   reorder
	path       path
	dialer     laneDialer
}

// NewResumable returns a tunnel that has no connections yet. Flows make progress only while Run runs.
func NewResumable(o ResumableOptions) *Resumable {
	now := o.Clock.Now()
	r := &Resumable{
		Session: NewSession(nil, o.Options), opts: o, changed: make(chan struct{}, 1), mainLostAt: now, receivedAt: now,
		outgoing: newReplay(o.Limits.Replay), incoming: newReorder(), unregister: func() {},
	}
	r.ctx, r.cancel = context.WithCancelCause(context.Background())
	r.carrierCtx, r.closeCarriers = context.WithCancel(context.Background())
	r.out.signal = r.wakeWriters
	r.sent = &r.outgoing
	return r
}

// Run serves the tunnel until ctx is canceled or the tunnel ends, then aborts all flows and notifies the peer. The caller must
// call Wait.
func (r *Resumable) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { r.End(context.Cause(ctx)) })()
	var supervising sync.WaitGroup
	supervising.Go(r.supervise)
	r.Responsive() // sends the first ping, which measures the RTT
	err := r.sweepUntilDone(r.ctx)
	supervising.Wait()
	r.notifyShutdown()
	return err
}

// End closes the tunnel with the given cause. It is idempotent, and implements lanes.Tunnel.
func (r *Resumable) End(cause error) { r.cancel(cause) }

// Err returns why the tunnel has ended, or nil.
func (r *Resumable) Err() error { return context.Cause(r.ctx) }

// notifyShutdown makes the peer close its end of the tunnel, which would otherwise stay open until its timeout. The peer confirms by
// closing the connections.
func (r *Resumable) notifyShutdown() {
	defer r.closeCarriers()
	r.mu.Lock()
	r.unregister()
	for _, c := range r.carriers() {
		if c.responsive() && !errors.Is(r.Err(), errPeerEnded) {
			c.signal()
		} else {
			r.remove(c, r.Err())
		}
	}
	r.mu.Unlock()
	timer := r.opts.Clock.AfterFunc(shutdownTimeout, r.closeCarriers)
	defer timer.Stop()
	r.open.Wait()
}

// Main describes a tunnel's main connection: a ResumableTunnel RPC that has completed its handshake.
type Main struct {
	Stream SegmentStream
	// Credentials are the tunnel's ID and key. They must be the same each time that the tunnel is resumed.
	Credentials lanes.Credentials
	// LastSeen returns when the link last received any data.
	LastSeen func() time.Time
}

// Carry uses an RPC's stream as the tunnel's main connection. It returns when the RPC fails, a newer one replaces it, or the tunnel closes.
// The caller must then terminate the RPC.
func (r *Resumable) Carry(m Main) error {
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return r.Err()
	}
	if r.credentials == nil {
		r.credentials, r.unregister = &m.Credentials, r.opts.Hub.Register(m.Credentials, r)
	} else {
		r.opts.Metrics.resumptions.Inc()
	}
	if r.main != nil {
		r.remove(r.main, errors.New("a newer call has replaced this one"))
	}
	c := r.start(m.Stream)
	c.lastSeen = m.LastSeen
	r.main, r.path.fastest = c, 0
	r.probeAll()
	r.carriersChanged()
	r.mu.Unlock()
	<-c.ctx.Done()
	return context.Cause(c.ctx)
}

// AddLane adds an authenticated connection to the tunnel, and takes ownership of it. It implements lanes.Tunnel.
func (r *Resumable) AddLane(conn net.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed || !r.allowsLanes(r.opts.Clock.Now()) {
		_ = conn.Close()
		return
	}
	if len(r.lanes) == maxLanes {
		r.remove(r.lanes[maxLanes-1], errors.New("a newer lane has replaced this one"))
	}
	c := r.start(newLaneStream(conn))
	// The new connection starts from the main one's RTT and send window. With the defaults, its first batch would time out on a slow path.
	if r.main != nil {
		c.roundTrip, c.window = r.main.roundTrip, min(c.window, r.main.window)
	}
	context.AfterFunc(c.ctx, func() { _ = conn.Close() })
	r.lanes = slices.Insert(r.lanes, 0, c)
	r.opts.Metrics.lanes.Inc()
	r.carriersChanged()
}

// LastSeen returns when the tunnel or its link last received anything.
func (r *Resumable) LastSeen() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lastData()
}

// HasFlows reports whether the tunnel has any open flow, or carries a connection's packets. It implements lanes.Tunnel.
func (r *Resumable) HasFlows() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.flows) > 0 || r.HasConnections()
}

// Bypassed reports whether the main connection is dead although an additional connection (lane) works. That is the case once the lane has
// worked for longer than the preceding outage lasted: TCP's backoff is shorter than the outage, so a live main connection would have
// retransmitted by now. A new connection that has not resumed the tunnel counts as silent from its start, so that the link replaces it
// before listenerGrace closes the lane. It implements lanes.Tunnel.
func (r *Resumable) Bypassed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	var silentSince time.Time
	switch {
	case r.main != nil:
		silentSince = r.main.lastData()
	case r.resumptionOverdue(r.opts.Clock.Now()):
		silentSince = r.opts.Hub.ConnectedAt()
	default:
		return false
	}
	return slices.ContainsFunc(r.lanes, func(c *carrier) bool {
		outage := c.addedAt.Sub(silentSince)
		return c.responsive() && outage > 0 && c.receivedAt.Sub(c.addedAt) > outage+minStallTime
	})
}

// start sets up a stream as a connection of the tunnel, and starts its reader and writer goroutines.
func (r *Resumable) start(stream SegmentStream) *carrier {
	now := r.opts.Clock.Now()
	c := &carrier{stream: stream, wake: make(chan struct{}, 1), addedAt: now, receivedAt: now, usedAt: now, window: openingCarrierWindow}
	c.ctx, c.cancel = context.WithCancelCause(r.carrierCtx)
	r.open.Add(1)
	context.AfterFunc(c.ctx, func() {
		defer r.open.Done()
		r.drop(c, context.Cause(c.ctx))
	})
	r.running.Go(func() { r.drop(c, r.read(c)) })
	r.running.Go(func() { r.write(c) })
	return c
}

// drop locks the Session's mutex and removes connection c from the tunnel.
func (r *Resumable) drop(c *carrier, cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.remove(c, cause)
}

// remove closes connection c, and queues its unacknowledged frames for retransmission on the others. It is idempotent.
func (r *Resumable) remove(c *carrier, cause error) {
	now := r.opts.Clock.Now()
	switch i := slices.Index(r.lanes, c); {
	case c == r.main:
		r.main, r.mainLostAt = nil, now
	case i >= 0:
		r.lanes = slices.Delete(r.lanes, i, i+1)
		r.opts.Metrics.lanes.Dec()
	default:
		return
	}
	c.cancel(cause)
	if c.responsive() {
		c.stall(&r.outgoing, now)
	}
	if c.ackTimer != nil {
		c.ackTimer.Stop()
	}
	r.receivedAt = latest(r.receivedAt, c.lastData())
	r.carriersChanged()
}

func (r *Resumable) carriersChanged() {
	r.detached = r.main == nil && len(r.lanes) == 0
	r.wakeWriters()
	wakeup.Send(r.changed)
}

// carriers returns all of the tunnel's connections in a new slice.
func (r *Resumable) carriers() []*carrier {
	all := slices.Clone(r.lanes)
	if r.main != nil {
		all = append(all, r.main)
	}
	return all
}

func (r *Resumable) probeAll() {
	for _, c := range r.carriers() {
		if c.responsive() {
			c.probe()
		}
	}
}

// markActive updates the time of the last pod traffic if any of the frames belongs to a flow. Pings and reports do not count.
func (r *Resumable) markActive(frames []*networkpb.Frame, now time.Time) {
	if slices.ContainsFunc(frames, func(f *networkpb.Frame) bool { return f.GetFlow() != 0 }) {
		r.activeAt = now
	}
}
