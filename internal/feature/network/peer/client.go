// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package peer

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

const (
	// redialDelay is how long flows to a node fail immediately after its connection has failed.
	redialDelay = 500 * time.Millisecond
	// presentPeriod is how soon a gateway presents a new token to the nodes to which it is connected.
	presentPeriod = 10 * time.Second
)

var errReplaced = errors.New("the node has published another key or address")

// ClientOptions configure a Client. All fields are required.
type ClientOptions struct {
	Identity *Identity
	// Directory returns the current directory. It must not block.
	Directory func() *Directory
	// Hello returns the caller's credentials.
	Hello   func() *networkpb.PeerHello
	Metrics *tunnel.Metrics
	Clock   clock.WithTickerAndDelayedExecution
	Logger  *slog.Logger
}

// Client opens flows to the pods of other nodes. It connects to a node on first use.
type Client struct {
	opts    ClientOptions
	log     *ratelog.Logger
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
	// streams and datagrams limit the flows to all nodes together.
	streams, datagrams *tunnel.Account

	mu       sync.Mutex
	sessions map[lane]*tunnel.Session
}

// lane identifies a connection. UDP has its own, so that it does not queue behind bulk TCP. A restarted node has a new key, and so gets
// new connections at once.
type lane struct {
	key      string
	address  netip.AddrPort
	protocol networkpb.Protocol
}

// NewClient returns a Client, which the caller must close.
func NewClient(o ClientOptions) *Client {
	c := &Client{opts: o, log: ratelog.New(o.Logger, o.Clock), sessions: map[lane]*tunnel.Session{}}
	c.streams, c.datagrams = tunnel.NewAccount(tunnel.CallerStreamLimits), tunnel.NewAccount(tunnel.CallerDatagramLimits)
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// Close resets all flows.
func (c *Client) Close() {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.running.Wait()
}

// Open starts a flow to the node that holds the destination, without blocking. The error is a tunnel.AbortError.
func (c *Client) Open(target tunnel.Target) (*tunnel.Flow, error) {
	owner := c.opts.Directory().Owner(target.Destination.Addr())
	switch {
	case owner == nil: // the record of a node that starts or registers again may not have arrived, so the client retries
		return nil, tunnel.AbortError(networkpb.Reason_REASON_LINK_DOWN)
	case !owner.Address.IsValid():
		return nil, tunnel.AbortError(networkpb.Reason_REASON_UNKNOWN_DESTINATION)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil {
		return nil, tunnel.AbortError(networkpb.Reason_REASON_LINK_DOWN)
	}
	l := lane{owner.Key, owner.Address, target.Protocol.Tunnel()}
	if c.sessions[l] == nil {
		stream := &pendingStream{}
		stream.connect = sync.OnceValues(func() (*conn, error) {
			defer stream.dialed.Store(true)
			return c.connect(stream.ctx, l)
		})
		account := c.streams
		if l.protocol != networkpb.Protocol_PROTOCOL_TCP {
			account = c.datagrams
		}
		session := tunnel.NewSession(stream, tunnel.Options{Account: account, Metrics: c.opts.Metrics, Clock: c.opts.Clock, LAN: true})
		c.sessions[l] = session
		c.running.Go(func() { c.run(l, owner.Name, session, stream) })
	}
	return c.sessions[l].Open(target)
}

func (c *Client) run(l lane, node string, session *tunnel.Session, stream *pendingStream) {
	var cancel context.CancelCauseFunc
	stream.ctx, cancel = context.WithCancelCause(c.ctx)
	c.running.Go(func() { c.cancelStaleDial(l, node, stream, cancel) })
	if token := c.opts.Hello().GetToken(); token != "" {
		c.running.Go(func() { c.presentTokens(stream.ctx, l, token) })
	}
	err := session.Run(stream.ctx)
	cancel(nil)
	session.Wait()
	if c.ctx.Err() == nil {
		c.log.Warn("Connection to a node ended", "node", node, "address", l.address, "error", err)
		c.opts.Clock.Sleep(redialDelay)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.sessions, l)
}

// cancelStaleDial ends a lane whose node publishes another record during the dial. The address of a deleted pod does not respond, so
// the lane's flows would wait for handshakeTimeout, and their clients' retransmissions could not reach the next pod until then.
func (c *Client) cancelStaleDial(l lane, node string, stream *pendingStream, cancel context.CancelCauseFunc) {
	for backoff.Sleep(stream.ctx, c.opts.Clock, recordRetryPeriod) && !stream.dialed.Load() {
		current := c.opts.Directory().byName[node]
		if current != nil && (current.Key != l.key || current.Address != l.address) {
			cancel(errReplaced)
			return
		}
	}
}

// presentTokens keeps a lane's connection valid beyond the expiry of its first token. A node reviews the last token that it got from
// a key, so a short connection with each new token is enough, and an older node needs no new message.
func (c *Client) presentTokens(ctx context.Context, l lane, presented string) {
	ticker := c.opts.Clock.NewTicker(presentPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
		if token := c.opts.Hello().GetToken(); token != presented {
			attempt, cancel := context.WithCancel(ctx)
			if _, err := c.connect(attempt, l); err == nil {
				presented = token
			} else if ctx.Err() == nil {
				c.log.Warn("Failed to present a new token to a node, will retry", "address", l.address, "error", err)
			}
			cancel()
		}
	}
}

// connect returns an authenticated connection, which is closed when ctx is done.
func (c *Client) connect(ctx context.Context, l lane) (*conn, error) {
	peer, _, err := call{identity: c.opts.Identity, address: l.address, key: &l.key, hello: c.opts.Hello(), clock: c.opts.Clock}.dial(ctx)
	return peer, err
}

// pendingStream connects on first use, so that a session can take flows in the meantime.
type pendingStream struct {
	ctx     context.Context
	connect func() (*conn, error)
	dialed  atomic.Bool // set once connect has returned
}

func (p *pendingStream) Send(batch *networkpb.Batch) error {
	c, err := p.connect()
	if err != nil {
		return err
	}
	return c.Send(batch)
}

func (p *pendingStream) Recv() (*networkpb.Batch, error) {
	c, err := p.connect()
	if err != nil {
		return nil, err
	}
	return c.Recv()
}
