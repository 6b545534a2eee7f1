// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	"google.golang.org/grpc"

	"github.com/tombolo-dev/tombolo/internal/protocol/caller"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
	"github.com/tombolo-dev/tombolo/internal/protocol/liveness"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// ErrReplaced is the error with which the host closes a tunnel when a node has opened a newer one.
var ErrReplaced = errors.New("a newer tunnel has replaced this one")

// Acceptor is the host's handler of the RPCs with which a node creates and resumes tunnels. RunCalls is the client side.
type Acceptor struct {
	// Current returns the host's active tunnel for a protocol, or nil.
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

// Accept creates the host's end of the tunnel that the node requested. It overrides o.Timeout and o.Fenced with the request's values.
func (r Request) Accept(o ResumableOptions) *Accepted {
	o.Timeout, o.Fenced = r.timeout, r.from.Fenced
	t := &Accepted{Resumable: NewResumable(o), credentials: lanes.Credentials{ID: r.id, Key: lanes.NewSecret()}}
	t.from.Store(&r.from)
	return t
}

// Caller describes the client of the RPC that most recently created or resumed the tunnel.
func (t *Accepted) Caller() *caller.Info { return t.from.Load() }

// Serve handles one tunnel RPC: it creates or resumes the requested tunnel, and uses the stream as its main connection. It returns when the
// RPC or the tunnel terminates.
func (a Acceptor) Serve(stream grpc.BidiStreamingServer[networkpb.Segment, networkpb.Segment]) error {
	from := caller.FromContext(stream.Context())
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

// tunnelFor creates or resumes the tunnel that the node's handshake message requests. Only the node process that created a tunnel can
// resume it.
func (a Acceptor) tunnelFor(greeting *networkpb.Greeting, from caller.Info) (*Accepted, error) {
	protocol, id := greeting.GetProtocol(), greeting.GetId()
	_, known := protocolLabels[protocol]
	switch {
	case len(id) != len(lanes.Secret{}) || !known || protocol != protocol.Tunnel():
		return nil, fmt.Errorf("the greeting needs the protocol TCP or UDP, and an ID of 16 bytes: %w", errdefs.ErrInvalidArgument)
	case from.Fenced(): // another node process has taken over the host since this RPC was admitted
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

// CallEnded returns the Unavailable error with which the host terminates a tunnel RPC, so that the node reconnects.
func CallEnded(cause error) error {
	return fmt.Errorf("the tunnel closed: %v: %w", cause, errdefs.ErrUnavailable) //nolint:errorlint // any cause means that the node reconnects
}
