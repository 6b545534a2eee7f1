// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
)

const (
	linkTimeout = time.Minute
	// silentFor is how long the link takes to give up a main connection on which nothing arrives.
	silentFor = 15 * time.Second
)

// wan simulates the connections between two Resumables. Each has its own rate, as on a path with losses.
type wan struct {
	roundTrip time.Duration
	rate      int // bytes per second and connection
	// fate returns after how many bytes a new connection fails, and whether it does so silently. By default, it never fails.
	fate func() (bytes int, silently bool)
	// down fails all new connections, and noLanes all but the main one.
	down, noLanes atomic.Bool
	laneDials     atomic.Int32
	fenced        atomic.Bool
	// carried counts the bytes in both directions.
	carried atomic.Int64

	ctx     context.Context
	running sync.WaitGroup
	mu      sync.Mutex
	conns   []*wanConn
}

// wanConn is a connection. dead is canceled when it stops forwarding.
type wanConn struct {
	dead     context.Context
	silence  context.CancelFunc
	closeAll func()
	left     atomic.Int64
	silently bool
}

func (w *wan) connect() (*wanConn, net.Conn, net.Conn) {
	near, nearRelay := net.Pipe()
	far, farRelay := net.Pipe()
	c := &wanConn{closeAll: func() { _, _ = nearRelay.Close(), farRelay.Close() }}
	c.dead, c.silence = context.WithCancel(w.ctx)
	context.AfterFunc(w.ctx, c.closeAll)
	w.mu.Lock()
	defer w.mu.Unlock()
	left := math.MaxInt
	if w.fate != nil {
		left, c.silently = w.fate()
	}
	c.left.Store(int64(left))
	w.conns = append(w.conns, c)
	w.running.Go(func() { w.forward(c, farRelay, nearRelay) })
	w.running.Go(func() { w.forward(c, nearRelay, farRelay) })
	return c, near, far
}

func (w *wan) forward(c *wanConn, to, from net.Conn) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 1024)
	defer close(packets)
	w.running.Go(func() {
		for p := range packets {
			time.Sleep(time.Until(p.due))
			if c.dead.Err() != nil {
				continue
			}
			left := int(c.left.Add(-int64(len(p.data))))
			_, _ = to.Write(p.data[:max(len(p.data)+min(left, 0), 0)])
			w.carried.Add(int64(len(p.data)))
			if left <= 0 {
				c.fail(c.silently)
			}
		}
		if c.dead.Err() == nil {
			c.fail(false)
		}
	})
	for c.dead.Err() == nil {
		data := make([]byte, 8<<10)
		n, err := from.Read(data)
		if err != nil {
			return
		}
		time.Sleep(time.Duration(n) * time.Second / time.Duration(w.rate))
		packets <- packet{data[:n], time.Now().Add(w.roundTrip / 2)}
	}
}

func (c *wanConn) fail(silently bool) {
	c.silence()
	if !silently {
		c.closeAll()
	}
}

// cut fails all connections.
func (w *wan) cut(silently bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.conns {
		c.fail(silently)
	}
	w.conns = nil
}

// start returns the two ends of a running tunnel. The host dials.
func (w *wan) start(t *testing.T, accept func(*Flow)) (host, node *Resumable) {
	ctx, cancel := context.WithCancel(t.Context())
	w.ctx = ctx
	nodeHub := lanes.NewHub(nil)
	hostHub := lanes.NewHub(func(context.Context) (lanes.Conn, error) {
		w.laneDials.Add(1)
		time.Sleep(2 * w.roundTrip)
		if w.down.Load() || w.noLanes.Load() {
			return lanes.Conn{}, errors.New("connection refused")
		}
		_, near, far := w.connect()
		w.running.Go(func() { _ = nodeHub.Serve(ctx, lanes.Conn{Conn: far, Socket: far}) })
		return lanes.Conn{Conn: near, Socket: near}, nil
	})
	create := func(hub *lanes.Hub, isNode bool) *Resumable {
		r := NewResumable(ResumableOptions{
			Limits: StreamLimits, EvenIDs: isNode, Accept: accept, Metrics: NewMetrics(nil), Clock: clock.RealClock{},
			Hub:     hub,
			Timeout: linkTimeout,
			Fenced:  func() bool { return !isNode && w.fenced.Load() },
			Logger:  slog.New(slog.DiscardHandler),
		})
		w.running.Go(func() {
			_ = r.Run(ctx)
			r.Wait()
		})
		return r
	}
	host, node = create(hostHub, false), create(nodeHub, true)
	w.running.Go(func() { w.keepMain(host, node) })
	t.Cleanup(func() {
		cancel()
		w.running.Wait()
	})
	elapse(time.Second)
	return host, node
}

// keepMain replaces the main connection, as the link does.
func (w *wan) keepMain(host, node *Resumable) {
	credentials := lanes.Credentials{ID: lanes.NewSecret(), Key: lanes.NewSecret()}
	for ; w.ctx.Err() == nil && host.Err() == nil && node.Err() == nil; time.Sleep(500 * time.Millisecond) {
		if w.down.Load() {
			continue
		}
		c, near, far := w.connect()
		context.AfterFunc(c.dead, func() { time.AfterFunc(silentFor, c.closeAll) })
		var carrying sync.WaitGroup
		for end, conn := range map[*Resumable]net.Conn{host: near, node: far} {
			carrying.Go(func() {
				defer conn.Close()
				_ = end.Carry(Main{Stream: newLaneStream(conn), Credentials: credentials})
			})
		}
		carrying.Wait()
	}
}

func (r *Resumable) laneCount() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.lanes)
}

// wantEmpty checks that a tunnel without flows holds no memory.
func (r *Resumable) wantEmpty(t *testing.T) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	for name, count := range map[string]int{
		"flows": r.account.total.flows, "budget": r.account.total.used, "sources": len(r.account.sources),
		"replay bytes": r.outgoing.bytes, "replay frames": len(r.outgoing.span), "replay flows": len(r.outgoing.newest),
		"held bytes": r.incoming.heldBytes, "held frames": len(r.incoming.held), "frame numbers": len(r.incoming.above),
	} {
		if count != 0 {
			t.Errorf("%s = %d, want 0", name, count)
		}
	}
}

// wantBounded checks the limits that hold at all times.
func (r *Resumable) wantBounded(t *testing.T) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.outgoing.bytes > maxSpanBytes || len(r.outgoing.span) > maxSpanFrames || r.account.total.used > r.account.limits.Budget || len(r.lanes) > maxLanes {
		t.Errorf("the tunnel has %d bytes in %d frames for replay, %d bytes of the budget and %d lanes",
			r.outgoing.bytes, len(r.outgoing.span), r.account.total.used, len(r.lanes))
	}
}
