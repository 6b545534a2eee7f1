// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/protocol/caller"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// ErrReplaced ends a host's tunnel when a node has opened the next one.
var ErrReplaced = errors.New("a newer tunnel has replaced this one")

// Acceptor is the host's side of the calls that RunCalls makes.
type Acceptor struct {
	// Current returns the tunnel of a protocol, or nil.
	Current func(networkpb.Protocol) *Accepted
	// Start accepts a request, runs the new tunnel and makes it the current one.
	Start func(Request) (*Accepted, error)
}

// Request is a node's valid request for a new tunnel.
type Request struct {
	Protocol networkpb.Protocol
	id       lanes.Secret
	timeout  time.Duration
	from     caller.Info
}

// Accepted is the host's end of a tunnel.
type Accepted struct {
	*Resumable
	credentials lanes.Credentials
	from        atomic.Pointer[caller.Info]
}

// Accept returns the requested tunnel. It sets o.Timeout and o.Fenced.
func (r Request) Accept(o ResumableOptions) *Accepted {
	o.Timeout, o.Fenced = r.timeout, r.from.Fenced
	t := &Accepted{Resumable: NewResumable(o), credentials: lanes.Credentials{ID: r.id, Key: lanes.NewSecret()}}
	t.from.Store(&r.from)
	return t
}

// Caller describes the latest call of the tunnel.
func (t *Accepted) Caller() *caller.Info { return t.from.Load() }

// Serve makes a call the main carrier of a new tunnel or of the current one, until either ends.
func (a Acceptor) Serve(stream SegmentStream, from caller.Info) error {
	first, err := stream.Recv()
	if err != nil {
		return CallEnded(err)
	}
	t, err := a.tunnelFor(first.GetGreeting(), from)
	if err != nil {
		return err
	}
	if err := stream.Send(&networkpb.Segment{Greeting: &networkpb.Greeting{Key: t.credentials.Key[:]}}); err != nil {
		return CallEnded(err)
	}
	return CallEnded(t.Carry(Main{Stream: stream, Credentials: t.credentials, LastSeen: from.LastSeen}))
}

// tunnelFor finds or starts the tunnel that a greeting names. Only the process that has created a tunnel can resume it.
func (a Acceptor) tunnelFor(greeting *networkpb.Greeting, from caller.Info) (*Accepted, error) {
	protocol, id := greeting.GetProtocol(), greeting.GetId()
	_, known := protocolLabels[protocol]
	switch {
	case len(id) != len(lanes.Secret{}) || !known || protocol != protocol.Tunnel():
		return nil, fmt.Errorf("the greeting needs the protocol TCP or UDP, and an ID of 16 bytes: %w", errdefs.ErrInvalidArgument)
	case from.Fenced(): // since the call was admitted
		return nil, fmt.Errorf("another node process has taken over the host: %w", errdefs.ErrUnavailable)
	case !greeting.GetResume():
		timeout := liveness.ClampTimeout(time.Duration(greeting.GetTimeoutSeconds()) * time.Second)
		return a.Start(Request{Protocol: protocol, id: lanes.Secret(id), timeout: timeout, from: from})
	}
	t := a.Current(protocol)
	if t == nil || t.Err() != nil || !t.credentials.ID.Matches(id) || t.Caller().Node != from.Node || t.Caller().Process != from.Process {
		return nil, lanes.ErrUnknownTunnel
	}
	t.from.Store(&from)
	return t, nil
}

// CallEnded returns the error with which the host ends a tunnel's call.
func CallEnded(cause error) error {
	return fmt.Errorf("the tunnel closed: %v: %w", cause, errdefs.ErrUnavailable) //nolint:errorlint // any cause means that the node reconnects
}
