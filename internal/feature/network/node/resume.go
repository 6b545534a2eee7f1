// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"log/slog"
	"time"

	"github.com/containerd/errdefs"
	"github.com/containerd/errdefs/pkg/errgrpc"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/tunnel"
	"github.com/tombolo-dev/tombolo/internal/protocol/calllimit"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// Link is what resumable tunnels need from the link. Without Lanes, the tunnels end with the link's connection.
type Link struct {
	Lanes *lanes.Hub
	// LastSeen returns when the link last received data, and Timeout is how long the tunnels wait from then.
	LastSeen func() time.Time
	Timeout  time.Duration
}

// OpenResumableTunnels is like OpenTunnels, but the tunnels outlive the link's connections.
func OpenResumableTunnels(ctx context.Context, host networkpb.NetworkServiceClient, link Link, o tunnel.Options, logger *slog.Logger) *Tunnels {
	t := newTunnels(ctx)
	for _, protocol := range []networkpb.Protocol{networkpb.Protocol_PROTOCOL_TCP, networkpb.Protocol_PROTOCOL_UDP} {
		o.Limits, o.EvenIDs = tunnel.LinkLimits(protocol), true
		r := &resumer{
			tunnel:  tunnel.NewResumable(tunnel.ResumableOptions{Options: o, Hub: link.Lanes, Timeout: link.Timeout, Logger: logger}),
			host:    host,
			link:    link,
			greeter: tunnel.NewGreeter(protocol, link.Timeout),
		}
		t.sessions[protocol] = r.tunnel.Session
		// The calls outlive ctx, because they carry the tunnel's goodbye.
		calls, endCalls := context.WithCancel(context.WithoutCancel(ctx))
		t.running.Go(func() {
			for r.call(calls) {
				if !backoff.Sleep(t.ctx, o.Clock, tunnel.ResumePeriod) {
					return
				}
			}
		})
		t.running.Go(func() {
			err := r.tunnel.Run(t.ctx)
			level := slog.LevelDebug
			if errdefs.IsInvalidArgument(err) { // a protocol violation, which has reset all flows
				level = slog.LevelWarn
			}
			logger.Log(t.ctx, level, "Tunnel ended", "protocol", protocol.Network(), "reason", err)
			t.cancel(err)
			endCalls()
			r.tunnel.Wait()
		})
	}
	return t
}

// resumer provides the main carrier of one tunnel.
type resumer struct {
	tunnel  *tunnel.Resumable
	host    networkpb.NetworkServiceClient
	link    Link
	greeter *tunnel.Greeter
}

// call serves one call, and reports whether another one may resume the tunnel.
func (r *resumer) call(ctx context.Context) (again bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	main, err := r.greet(ctx)
	switch {
	case err == nil:
		_ = r.tunnel.Carry(main)
	case !r.greeter.CanResume(err):
		r.tunnel.End(err)
	}
	return r.tunnel.Err() == nil
}

// greet starts a call and exchanges the greetings.
func (r *resumer) greet(ctx context.Context) (tunnel.Main, error) {
	stream, err := r.host.ResumableTunnel(ctx, calllimit.SurviveSilence{})
	if err != nil {
		return tunnel.Main{}, errgrpc.ToNative(err)
	}
	credentials, err := r.greeter.Greet(stream, errgrpc.ToNative)
	return tunnel.Main{Stream: stream, Credentials: credentials, LastSeen: r.link.LastSeen}, err
}
