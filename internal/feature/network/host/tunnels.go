// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/containerd/errdefs"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
)

// lane is the current call of one of the two tunnel RPCs.
type lane struct {
	session *tunnel.Session
	cancel  context.CancelFunc
}

// current returns the lane's session, or nil for a nil lane.
func (l *lane) current() *tunnel.Session {
	if l == nil {
		return nil
	}
	return l.session
}

// serveTunnel makes stream the tunnel in slot until it ends or a newer call replaces it.
func (a *Agent) serveTunnel(stream tunnel.Stream, slot *atomic.Pointer[lane], limits tunnel.Limits, policy Policy) error {
	if a.opts.ReadOnly {
		return fmt.Errorf("the host process is read-only: %w", errdefs.ErrPermissionDenied)
	}
	ctx, cancel := context.WithCancel(a.ctx)
	defer cancel()
	accept := func(flow *tunnel.Flow) { a.serveInbound(flow, policy) }
	own := &lane{tunnel.NewSession(stream, tunnel.Options{Limits: limits, Accept: accept, Metrics: a.metrics, Clock: a.opts.Clock}), cancel}
	if previous := slot.Swap(own); previous != nil {
		previous.cancel()
	}
	// The session's goroutines exit when this handler returns and thereby ends the stream, so it cannot wait for them.
	err := own.session.Run(ctx)
	slot.CompareAndSwap(own, nil)
	a.renewRemote()
	return fmt.Errorf("the tunnel closed: %v: %w", err, errdefs.ErrUnavailable) //nolint:errorlint // any cause means that the node reconnects
}

func (a *Agent) openFlow(target tunnel.Target) (*tunnel.Flow, error) {
	slot := &a.streams
	if target.Protocol == networkpb.Protocol_PROTOCOL_UDP {
		slot = &a.datagrams
	}
	if session := slot.Load().current(); session != nil {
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

func (a *Agent) linkResponds() bool {
	session := a.datagrams.Load().current()
	return session != nil && session.Responsive()
}
