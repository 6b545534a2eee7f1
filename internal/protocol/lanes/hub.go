// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lanes

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
)

// Protocol is the ALPN name of a lane.
const Protocol = "tombolo-lane/1"

// The first byte of the response to a key.
const (
	statusUnknown byte = iota
	statusAccepted
)

// ErrUnknownTunnel means that the peer process does not have the tunnel.
var ErrUnknownTunnel = fmt.Errorf("the peer does not have the tunnel: %w", errdefs.ErrNotFound)

// Secret is a random value that exists only in the memory of the two processes.
type Secret [16]byte

// NewSecret returns a random Secret.
func NewSecret() Secret {
	var s Secret
	_, _ = rand.Read(s[:]) // never fails
	return s
}

// Matches compares in constant time.
func (s Secret) Matches(other []byte) bool { return subtle.ConstantTimeCompare(s[:], other) == 1 }

// Credentials identify a tunnel. The node chooses ID, and the host Key.
type Credentials struct{ ID, Key Secret }

// Tunnel is the user of a set of lanes. Its methods must not block.
type Tunnel interface {
	// AddLane takes ownership of an authenticated connection.
	AddLane(net.Conn)
	// Bypassed reports whether a lane has proved that the main connection can never recover.
	Bypassed() bool
	// HasFlows reports whether the tunnel has open connections of pods.
	HasFlows() bool
	// End ends the tunnel and closes its lanes.
	End(cause error)
}

// Dialer opens a connection that has negotiated Protocol.
type Dialer func(context.Context) (Conn, error)

// Hub connects the lanes of one link with its tunnels.
type Hub struct {
	dial Dialer
	// peerReplaced is true if the last lane since the start of the newest tunnel reached a process that did not have its tunnel.
	peerReplaced atomic.Bool

	mu          sync.Mutex
	tunnels     map[Credentials]Tunnel
	connectedAt time.Time
}

// NewHub returns a Hub. dial is nil at the end that listens.
func NewHub(dial Dialer) *Hub { return &Hub{dial: dial, tunnels: map[Credentials]Tunnel{}} }

// Dials reports whether this end opens the lanes.
func (h *Hub) Dials() bool { return h.dial != nil }

// SetConnectedAt records when this end dialed the link's open main connection. The zero time means that none is open.
func (h *Hub) SetConnectedAt(at time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.connectedAt = at
}

// ConnectedAt returns the last value of SetConnectedAt.
func (h *Hub) ConnectedAt() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.connectedAt
}

// Register makes a tunnel known until unregister is called.
func (h *Hub) Register(c Credentials, t Tunnel) (unregister func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.tunnels[c] = t
	h.peerReplaced.Store(false)
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.tunnels, c)
	}
}

func (h *Hub) all() []Tunnel {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.tunnels))
}

// InUse reports whether a tunnel is registered.
func (h *Hub) InUse() bool { return len(h.all()) > 0 }

// HasFlows reports whether Tunnel.HasFlows is true for any tunnel.
func (h *Hub) HasFlows() bool { return slices.ContainsFunc(h.all(), Tunnel.HasFlows) }

// Bypassed reports whether Tunnel.Bypassed is true for any tunnel, or a lane has reached the peer's successor. A proxy may keep the
// connection to a lost machine open.
func (h *Hub) Bypassed() bool {
	return h.peerReplaced.Load() || slices.ContainsFunc(h.all(), Tunnel.Bypassed)
}

// EndAll ends the tunnels that are registered.
func (h *Hub) EndAll(cause error) {
	for _, t := range h.all() {
		t.End(cause)
	}
}

// Dial opens a lane for a tunnel. The caller owns the connection.
func (h *Hub) Dial(ctx context.Context, c Credentials) (net.Conn, error) {
	lane, err := h.dial(ctx)
	if err != nil {
		return nil, err
	}
	err = lane.handshake(ctx, func() error { return present(lane, c) })
	if errors.Is(err, ErrUnknownTunnel) {
		h.peerReplaced.Store(true)
	}
	if err != nil {
		return nil, err
	}
	h.peerReplaced.Store(false)
	return lane, nil
}

func present(lane net.Conn, c Credentials) error {
	if _, err := lane.Write(c.Key[:]); err != nil {
		return err
	}
	var response [1 + len(Secret{})]byte
	if _, err := io.ReadFull(lane, response[:]); err != nil {
		return err
	}
	if response[0] != statusAccepted || !c.ID.Matches(response[1:]) {
		return ErrUnknownTunnel
	}
	return nil
}

// Serve passes an authenticated and authorized connection to the tunnel that it names, or closes it. ctx limits only this call.
func (h *Hub) Serve(ctx context.Context, lane Conn) error {
	var tunnel Tunnel
	err := lane.handshake(ctx, func() error {
		var key Secret
		if _, err := io.ReadFull(lane, key[:]); err != nil {
			return err
		}
		var id Secret
		if id, tunnel = h.find(key); tunnel == nil {
			_, err := lane.Write(append([]byte{statusUnknown}, id[:]...))
			return errors.Join(ErrUnknownTunnel, err)
		}
		_, err := lane.Write(append([]byte{statusAccepted}, id[:]...))
		return err
	})
	if err == nil {
		tunnel.AddLane(lane)
	}
	return err
}

func (h *Hub) find(key Secret) (id Secret, _ Tunnel) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c, t := range h.tunnels {
		if c.Key.Matches(key[:]) {
			return c.ID, t
		}
	}
	return Secret{}, nil
}

// Conn is a TLS connection with the connection below it.
type Conn struct {
	net.Conn
	Socket net.Conn
}

// FromTLS returns the Conn of a TLS connection, unless err is set.
func FromTLS(secured *tls.Conn, err error) (Conn, error) {
	if err != nil {
		return Conn{}, err
	}
	return Conn{Conn: secured, Socket: secured.NetConn()}, nil
}

// Close sends no TLS close_notify, which would block during an outage.
func (c Conn) Close() error { return c.Socket.Close() }

// Probe returns nil if the peer responds to a key that names no tunnel. It closes the connection.
func (c Conn) Probe(ctx context.Context) error {
	defer c.Close()
	if err := c.handshake(ctx, func() error { return present(c, Credentials{Key: NewSecret()}) }); !errors.Is(err, ErrUnknownTunnel) {
		return err
	}
	return nil
}

// handshake calls exchange, and closes the connection if that fails or ctx is done first.
func (c Conn) handshake(ctx context.Context, exchange func() error) error {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	err := exchange()
	if !stop() {
		return ctx.Err()
	}
	if err != nil {
		_ = c.Close()
	}
	return err
}
