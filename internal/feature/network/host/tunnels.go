// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
	"github.com/tombolo-dev/tombolo/internal/protocol/caller"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
)

var (
	errReadOnly = fmt.Errorf("the host process is read-only: %w", errdefs.ErrPermissionDenied)
	errReplaced = errors.New("a newer tunnel has replaced this one")
)

// hostTunnel is the current tunnel of one protocol.
type hostTunnel struct {
	session *tunnel.Session
	end     func(cause error)
	// linkSeen returns when the connection of the tunnel's call last received any data.
	linkSeen func() time.Time

	// The remaining fields are set only for a resumable tunnel.
	resumable   *tunnel.Resumable
	credentials lanes.Credentials
	owner       caller.Info
}

// current returns the tunnel's session, or nil for a nil tunnel.
func (t *hostTunnel) current() *tunnel.Session {
	if t == nil {
		return nil
	}
	return t.session
}

// idle reports whether the tunnel is nil or has no traffic.
func (t *hostTunnel) idle() bool { return t == nil || t.session.Idle() }

func (a *Agent) slot(protocol networkpb.Protocol) *atomic.Pointer[hostTunnel] {
	if protocol == networkpb.Protocol_PROTOCOL_UDP {
		return &a.datagrams
	}
	return &a.streams
}

func (a *Agent) tunnelOptions(protocol networkpb.Protocol, policy Policy) tunnel.Options {
	accept := a.drainer.GateAccept(func(flow *tunnel.Flow) { a.serveInbound(flow, policy) }, 0)
	return tunnel.Options{Limits: tunnel.LinkLimits(protocol), Accept: accept, Metrics: a.metrics, Clock: a.opts.Clock}
}

// install makes t the current tunnel and ends the previous one. The caller must call uninstall once t has ended.
func (a *Agent) install(protocol networkpb.Protocol, t *hostTunnel) (uninstall func()) {
	slot := a.slot(protocol)
	if previous := slot.Swap(t); previous != nil {
		previous.end(errReplaced)
	}
	return func() {
		slot.CompareAndSwap(t, nil)
		a.renewRemote()
	}
}

// serveTunnel runs a tunnel that ends with its call, or when a newer one replaces it.
func (a *Agent) serveTunnel(stream networkpb.NetworkService_StreamTunnelServer, protocol networkpb.Protocol, policy Policy) error {
	if a.opts.ReadOnly {
		return errReadOnly
	}
	ctx, cancel := context.WithCancelCause(a.ctx)
	defer cancel(nil)
	session := tunnel.NewSession(stream, a.tunnelOptions(protocol, policy))
	from := caller.FromContext(stream.Context())
	defer a.install(protocol, &hostTunnel{session: session, end: cancel, linkSeen: from.LastSeen})()
	// The session's goroutines exit when this handler returns and thereby ends the stream, so it cannot wait for them.
	return tunnel.CallEnded(session.Run(ctx))
}

// serveResumable makes a call the main carrier of a new tunnel or of the current one.
func (a *Agent) serveResumable(stream networkpb.NetworkService_ResumableTunnelServer, policy Policy) error {
	switch {
	case a.opts.ReadOnly:
		return errReadOnly
	case a.opts.Lanes == nil:
		return fmt.Errorf("the host process does not outlive its link: %w", errdefs.ErrNotImplemented)
	}
	first, err := stream.Recv()
	if err != nil {
		return tunnel.CallEnded(err)
	}
	greeting, from := first.GetGreeting(), caller.FromContext(stream.Context())
	t, err := a.tunnelFor(greeting, from, policy)
	if err != nil {
		return err
	}
	if err := stream.Send(&networkpb.Segment{Greeting: &networkpb.Greeting{Key: t.credentials.Key[:]}}); err != nil {
		return tunnel.CallEnded(err)
	}
	defer a.renewRemote()
	return tunnel.CallEnded(t.resumable.Carry(tunnel.Main{Stream: stream, Credentials: t.credentials, LastSeen: from.LastSeen}))
}

// tunnelFor finds or starts the tunnel that a greeting names.
func (a *Agent) tunnelFor(greeting *networkpb.Greeting, from caller.Info, policy Policy) (*hostTunnel, error) {
	protocol, id := greeting.GetProtocol(), greeting.GetId()
	if len(id) != len(lanes.Secret{}) || protocol != networkpb.Protocol_PROTOCOL_TCP && protocol != networkpb.Protocol_PROTOCOL_UDP {
		return nil, fmt.Errorf("the greeting needs the protocol TCP or UDP, and an ID of 16 bytes: %w", errdefs.ErrInvalidArgument)
	}
	if from.Fenced() { // since the call was admitted
		return nil, fmt.Errorf("another node process has taken over the host: %w", errdefs.ErrUnavailable)
	}
	if greeting.GetResume() {
		t := a.slot(protocol).Load()
		if t == nil || t.resumable == nil || t.resumable.Err() != nil ||
			!t.credentials.ID.Matches(id) || t.owner.Node != from.Node || t.owner.Process != from.Process {
			return nil, lanes.ErrUnknownTunnel
		}
		return t, nil
	}
	resumable := tunnel.NewResumable(tunnel.ResumableOptions{
		Options: a.tunnelOptions(protocol, policy),
		Hub:     a.opts.Lanes,
		Timeout: liveness.ClampTimeout(time.Duration(greeting.GetTimeoutSeconds()) * time.Second),
		Fenced:  from.Fenced,
		Logger:  a.opts.Logger,
	})
	t := &hostTunnel{
		session: resumable.Session, end: resumable.End, linkSeen: resumable.LastSeen, resumable: resumable, owner: from,
		credentials: lanes.Credentials{ID: lanes.Secret(id), Key: lanes.NewSecret()},
	}
	uninstall := a.install(protocol, t)
	a.running.Go(func() {
		err := resumable.Run(a.ctx)
		a.opts.Logger.Debug("Tunnel ended", "protocol", protocol.Network(), "reason", err)
		uninstall()
		resumable.Wait()
	})
	return t, nil
}

func (a *Agent) openFlow(target tunnel.Target) (*tunnel.Flow, error) {
	if session := a.slot(target.Protocol).Load().current(); session != nil {
		return session.Open(target)
	}
	return nil, tunnel.AbortError(networkpb.Reason_REASON_LINK_DOWN)
}

// serveInbound connects a flow that the node opened to a pod.
func (a *Agent) serveInbound(flow *tunnel.Flow, policy Policy) {
	switch r := a.inbound.Load(); {
	case !policy.Inbound:
		flow.Abort(networkpb.Reason_REASON_HOST_POLICY)
	case r == nil: // the node opens its tunnels before it configures this process
		flow.Abort(networkpb.Reason_REASON_LINK_DOWN)
	case policy.HostInbound && r.IsHostAddress(flow.Destination.Addr()):
		// The host could not route its reply to the client's address, so the connection comes from the host itself.
		flow.Connect(net.Dialer{}, flow.Destination)
	case !r.IsPodAddress(flow.Destination.Addr()):
		flow.Abort(networkpb.Reason_REASON_UNKNOWN_DESTINATION)
	default:
		flow.Connect(r.PodDialer(flow.Protocol.Network(), flow.Source.Addr(), flow.Destination.Addr()), flow.Destination)
	}
}

// linkResponds pings on the datagram tunnel, where no bulk TCP data delays the pong.
func (a *Agent) linkResponds() bool {
	streams, datagrams := a.streams.Load(), a.datagrams.Load()
	switch {
	case datagrams == nil:
		return false
	case streams.idle() && datagrams.idle():
		return datagrams.session.ResponsiveWhileIdle(datagrams.linkSeen())
	default:
		return datagrams.session.Responsive()
	}
}
