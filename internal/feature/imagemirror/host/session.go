// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/imagemirror"
	imagemirrorpb "github.com/tombolo-dev/tombolo/internal/feature/imagemirror/pb"
	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
	"github.com/tombolo-dev/tombolo/internal/protocol/caller"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

const (
	// maxSilence is how long after the node's last data a request waits for the link. It covers a replaced connection, and ends before
	// the offline engine starts.
	maxSilence = 20 * time.Second
	openPeriod = 100 * time.Millisecond
)

var (
	loopback    = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	errNoTunnel = fmt.Errorf("the registry mirror has no connection to the node: %w", errdefs.ErrUnavailable)
)

// session is the tunnel of one node process.
type session struct {
	*settings
	tunnel      *tunnel.Resumable
	credentials lanes.Credentials
	// ctx is canceled when the tunnel has ended.
	ctx context.Context
	// caller describes the latest call.
	caller atomic.Pointer[caller.Info]
	clock  clock.Clock
}

// carry makes a call the main carrier of a new tunnel or of the current one.
func (m *Mirror) carry(stream imagemirrorpb.ImageMirrorService_TunnelServer) error {
	first, err := stream.Recv()
	if err != nil {
		return tunnel.CallEnded(err)
	}
	from := caller.FromContext(stream.Context())
	s, err := m.sessionFor(first.GetGreeting(), from)
	if err != nil {
		return err
	}
	if err := stream.Send(&networkpb.Segment{Greeting: &networkpb.Greeting{Key: s.credentials.Key[:]}}); err != nil {
		return tunnel.CallEnded(err)
	}
	return tunnel.CallEnded(s.tunnel.Carry(tunnel.Main{Stream: stream, Credentials: s.credentials, LastSeen: from.LastSeen}))
}

// sessionFor finds or starts the tunnel that a greeting names.
func (m *Mirror) sessionFor(greeting *networkpb.Greeting, from caller.Info) (*session, error) {
	id := greeting.GetId()
	switch {
	case len(id) != len(lanes.Secret{}):
		return nil, fmt.Errorf("the greeting needs an ID of 16 bytes: %w", errdefs.ErrInvalidArgument)
	case from.Fenced(): // since the call was admitted
		return nil, fmt.Errorf("another node process has taken over the host: %w", errdefs.ErrUnavailable)
	case !greeting.GetResume():
		return m.startSession(lanes.Secret(id), time.Duration(greeting.GetTimeoutSeconds())*time.Second, from)
	}
	s := m.session.Load()
	if s == nil || s.tunnel.Err() != nil || !s.credentials.ID.Matches(id) {
		return nil, lanes.ErrUnknownTunnel
	}
	if owner := s.caller.Load(); owner.Node != from.Node || owner.Process != from.Process {
		return nil, lanes.ErrUnknownTunnel
	}
	s.caller.Store(&from)
	return s, nil
}

// startSession replaces the current tunnel.
func (m *Mirror) startSession(id lanes.Secret, timeout time.Duration, from caller.Info) (*session, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.settings == nil || m.ctx.Err() != nil {
		return nil, fmt.Errorf("the registry mirror is not running: %w", errdefs.ErrUnavailable)
	}
	ctx, ended := context.WithCancel(m.ctx)
	s := &session{settings: m.settings, credentials: lanes.Credentials{ID: id, Key: lanes.NewSecret()}, ctx: ctx, clock: m.opts.Clock}
	s.caller.Store(&from)
	s.tunnel = tunnel.NewResumable(tunnel.ResumableOptions{
		Options: tunnel.Options{Limits: imagemirror.Limits, Metrics: tunnel.NewMetrics(nil), Clock: m.opts.Clock},
		Hub:     m.opts.Lanes,
		Timeout: liveness.ClampTimeout(timeout),
		Fenced:  from.Fenced,
		Logger:  m.opts.Logger,
	})
	if previous := m.session.Swap(s); previous != nil {
		previous.tunnel.End(errors.New("a newer tunnel has replaced this one"))
	}
	m.running.Go(func() {
		m.opts.Logger.Debug("Tunnel ended", "reason", s.tunnel.Run(m.ctx))
		m.session.CompareAndSwap(s, nil)
		ended()
		s.tunnel.Wait()
	})
	return s, nil
}

// lost reports whether the tunnel has ended, or the node has been silent for too long.
func (s *session) lost() bool {
	lastSeen := s.caller.Load().LastSeen()
	return s.tunnel.Err() != nil || !lastSeen.IsZero() && s.clock.Since(lastSeen) > maxSilence
}

// open starts a flow, which the caller must close. It waits while the link's connection is being replaced, or all flows are in use.
func (s *session) open(ctx context.Context) (*tunnel.Flow, error) {
	nowhere := netip.AddrPortFrom(loopback, 0) // the request names the destination
	for !s.lost() {
		flow, err := s.tunnel.Open(tunnel.Target{Protocol: networkpb.Protocol_PROTOCOL_TCP, Source: nowhere, Destination: nowhere})
		if err == nil {
			return flow, nil
		}
		if !backoff.Sleep(ctx, s.clock, openPeriod) {
			return nil, ctx.Err()
		}
	}
	return nil, errNoTunnel
}
