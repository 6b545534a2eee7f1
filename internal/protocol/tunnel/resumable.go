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
)

// goodbyeTimeout is how long a tunnel that ends waits for its peer to learn of that.
const goodbyeTimeout = time.Second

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
	// Timeout is how long after the link's last data a tunnel without a main carrier ends.
	Timeout time.Duration
	// Fenced is polled, and ends the tunnel once it returns true.
	Fenced func() bool
	Logger *slog.Logger
}

// Resumable is a Session whose frames travel on a changing set of carriers: the main carrier, which is a call on the link's main
// connection, and lanes. It repeats the frames of a carrier that stalls or ends, so the flows outlive each connection.
type Resumable struct {
	*Session
	opts ResumableOptions
	// ctx is canceled when the tunnel ends, and carrierCtx once the peer has had time to learn of that.
	ctx, carrierCtx context.Context
	cancel          context.CancelCauseFunc
	closeCarriers   context.CancelFunc
	// changed wakes supervise.
	changed chan struct{}
	// open counts the carriers that have not ended.
	open sync.WaitGroup

	// The Session's mutex guards the remaining fields.
	credentials *lanes.Credentials // nil until the first main carrier
	unregister  func()
	main        *carrier
	lanes       []*carrier // newest first, because the older ones may not have survived a change of the path
	// mainLostAt is when main became nil, and heardAt the last data on any carrier that has ended.
	mainLostAt, heardAt time.Time
	// activeAt is the time of the last frame of a flow.
	activeAt time.Time
	// resting is set while supervise waits for longer than busyPeriod.
	resting  bool
	outgoing replay
	incoming reorder
	path     path
	dialer   laneDialer
}

// NewResumable returns a tunnel without carriers. Flows make progress only while Run runs.
func NewResumable(o ResumableOptions) *Resumable {
	now := o.Clock.Now()
	r := &Resumable{
		Session: NewSession(nil, o.Options), opts: o, changed: make(chan struct{}, 1), mainLostAt: now, heardAt: now,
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
	r.Responsive() // measures the round trip
	err := r.sweepUntilDone(r.ctx)
	supervising.Wait()
	r.sayGoodbye()
	return err
}

// End implements lanes.Tunnel. It is idempotent.
func (r *Resumable) End(cause error) { r.cancel(cause) }

// Err returns why the tunnel has ended, or nil.
func (r *Resumable) Err() error { return context.Cause(r.ctx) }

// sayGoodbye ends the peer's tunnel, which would otherwise wait for the timeout. The peer confirms by closing the carriers.
func (r *Resumable) sayGoodbye() {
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
	timer := r.opts.Clock.AfterFunc(goodbyeTimeout, r.closeCarriers)
	defer timer.Stop()
	r.open.Wait()
}

// Main describes a call of ResumableTunnel after its greetings.
type Main struct {
	Stream SegmentStream
	// Credentials must be the same in all calls.
	Credentials lanes.Credentials
	// LastSeen returns when the link last received any data.
	LastSeen func() time.Time
}

// Carry makes a call the main carrier, and returns when the call fails, a newer one replaces it, or the tunnel has ended. The
// caller must then end the call.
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

// AddLane implements lanes.Tunnel.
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
	if r.main != nil { // on a slow path, the defaults would make the lane stall on its first batch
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

// HasFlows implements lanes.Tunnel.
func (r *Resumable) HasFlows() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.flows) > 0
}

// Bypassed implements lanes.Tunnel. TCP's backoff after an outage is shorter than the outage was, so a main connection that stays
// silent for longer than that beside a working lane is dead.
func (r *Resumable) Bypassed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.main == nil {
		return false
	}
	silentSince := r.main.lastData()
	return slices.ContainsFunc(r.lanes, func(c *carrier) bool {
		outage := c.addedAt.Sub(silentSince)
		return c.responsive() && outage > 0 && c.heardAt.Sub(c.addedAt) > outage+minStallTime
	})
}

// start returns a running carrier.
func (r *Resumable) start(stream SegmentStream) *carrier {
	now := r.opts.Clock.Now()
	c := &carrier{stream: stream, wake: make(chan struct{}, 1), addedAt: now, heardAt: now, usedAt: now, window: openingCarrierWindow}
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

// drop is remove for a caller without the lock.
func (r *Resumable) drop(c *carrier, cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.remove(c, cause)
}

// remove ends a carrier, and offers its frames to the others. It is idempotent.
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
	r.heardAt = latest(r.heardAt, c.lastData())
	r.carriersChanged()
}

func (r *Resumable) carriersChanged() {
	r.detached = r.main == nil && len(r.lanes) == 0
	r.wakeWriters()
	notify(r.changed)
}

// carriers returns a new list of all carriers.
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

// markActive records that frames were sent or received.
func (r *Resumable) markActive(frames []*networkpb.Frame, now time.Time) {
	if slices.ContainsFunc(frames, func(f *networkpb.Frame) bool { return f.GetFlow() != 0 }) {
		r.activeAt = now
	}
}
