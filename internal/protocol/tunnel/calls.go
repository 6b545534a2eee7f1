// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// resumePeriod is the time between two attempts to resume a tunnel. They fail without traffic while the link is down.
const resumePeriod = 200 * time.Millisecond

// Calls describes the RPC with which a node creates and resumes a tunnel. Attempted and Detached are optional.
type Calls struct {
	Protocol networkpb.Protocol
	Start    func(context.Context) (SegmentStream, error)
	// Classify converts an error of the RPC.
	Classify func(context.Context, error) error
	// LastSeen returns when the link last received data.
	LastSeen func() time.Time
	// Attempted gets the result of each greeting, unless the host has lost the tunnel. Detached is called when a greeted call ends.
	Attempted func(error)
	Detached  func()
}

// RunCalls is Run for the node's end. It provides the main carrier with one call after another.
func (r *Resumable) RunCalls(ctx context.Context, calls Calls) error {
	if calls.Attempted == nil {
		calls.Attempted = func(error) {}
	}
	g := &greeter{Calls: calls, tunnel: r, credentials: lanes.Credentials{ID: lanes.NewSecret()}}
	// The calls outlive ctx, because they carry the tunnel's goodbye.
	lifetime, endCalls := context.WithCancel(context.WithoutCancel(ctx))
	var calling sync.WaitGroup
	defer calling.Wait()
	defer endCalls()
	calling.Go(func() {
		for {
			g.call(lifetime)
			if r.Err() != nil || !backoff.Sleep(lifetime, r.opts.Clock, resumePeriod) || ctx.Err() != nil {
				return
			}
		}
	})
	return r.Run(ctx)
}

// greeter is the node's side of the greetings that start each call.
type greeter struct {
	Calls
	tunnel *Resumable
	// created is set once the host has the tunnel, and credentials has its key.
	created     bool
	credentials lanes.Credentials
}

// call serves one call, and ends the tunnel if no later one can resume it.
func (g *greeter) call(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	switch stream, err := g.greet(ctx); {
	case err == nil:
		g.Attempted(nil)
		_ = g.tunnel.Carry(Main{Stream: stream, Credentials: g.credentials, LastSeen: g.LastSeen}) // Err decides what follows
		if g.Detached != nil {
			g.Detached()
		}
	case !g.created:
		g.Attempted(err)
		g.tunnel.End(err)
	case errdefs.IsNotFound(err), errdefs.IsNotImplemented(err), errdefs.IsInvalidArgument(err): // the host has restarted
		g.tunnel.End(err)
	default:
		g.Attempted(err)
	}
}

// greet starts a call, and creates the tunnel at the host or resumes it.
func (g *greeter) greet(ctx context.Context) (SegmentStream, error) {
	stream, err := g.Start(ctx)
	if err != nil {
		return nil, g.Classify(ctx, err)
	}
	// If Send fails, Recv returns the status.
	_ = stream.Send(&networkpb.Segment{Greeting: &networkpb.Greeting{
		Protocol:       g.Protocol,
		Id:             g.credentials.ID[:],
		Resume:         g.created,
		TimeoutSeconds: uint32(g.tunnel.opts.Timeout.Seconds()),
	}})
	response, err := stream.Recv()
	if err != nil {
		return nil, g.Classify(ctx, err)
	}
	switch key := response.GetGreeting().GetKey(); {
	case len(key) != len(lanes.Secret{}):
		return nil, fmt.Errorf("the host's greeting has no valid key: %w", errdefs.ErrInvalidArgument)
	case !g.created:
		g.created, g.credentials.Key = true, lanes.Secret(key)
	case !g.credentials.Key.Matches(key):
		return nil, lanes.ErrUnknownTunnel
	}
	return stream, nil
}
