// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"fmt"
	"time"

	"github.com/containerd/errdefs"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/protocol/lanes"
)

// ResumePeriod is the time between two attempts to resume a tunnel. They fail without traffic while the link is down.
const ResumePeriod = 200 * time.Millisecond

// Greeter is the node's side of the greetings that start each call of one Resumable. It is not safe for concurrent use.
type Greeter struct {
	protocol networkpb.Protocol
	timeout  time.Duration
	// created is set once the host has the tunnel, and credentials has its key.
	created     bool
	credentials lanes.Credentials
}

// NewGreeter returns the Greeter of a new tunnel, which the host keeps for timeout without a carrier.
func NewGreeter(protocol networkpb.Protocol, timeout time.Duration) *Greeter {
	return &Greeter{protocol: protocol, timeout: timeout, credentials: lanes.Credentials{ID: lanes.NewSecret()}}
}

// Greet creates the tunnel at the host or resumes it, and returns its credentials. classify converts an error of the call.
func (g *Greeter) Greet(stream SegmentStream, classify func(error) error) (none lanes.Credentials, _ error) {
	// If Send fails, Recv returns the status.
	_ = stream.Send(&networkpb.Segment{Greeting: &networkpb.Greeting{
		Protocol:       g.protocol,
		Id:             g.credentials.ID[:],
		Resume:         g.created,
		TimeoutSeconds: uint32(g.timeout.Seconds()),
	}})
	response, err := stream.Recv()
	if err != nil {
		return none, classify(err)
	}
	switch key := response.GetGreeting().GetKey(); {
	case len(key) != len(lanes.Secret{}):
		return none, fmt.Errorf("the host's greeting has no valid key: %w", errdefs.ErrInvalidArgument)
	case !g.created:
		g.created, g.credentials.Key = true, lanes.Secret(key)
	case !g.credentials.Key.Matches(key):
		return none, lanes.ErrUnknownTunnel
	}
	return g.credentials, nil
}

// Created reports whether a greeting has succeeded.
func (g *Greeter) Created() bool { return g.created }

// CanResume reports whether a later call may resume the tunnel after one has failed with err.
func (g *Greeter) CanResume(err error) bool {
	return g.created && !errdefs.IsNotFound(err) && !errdefs.IsNotImplemented(err) && !errdefs.IsInvalidArgument(err)
}

// CallEnded returns the error with which the host ends a tunnel's call.
func CallEnded(cause error) error {
	return fmt.Errorf("the tunnel closed: %v: %w", cause, errdefs.ErrUnavailable) //nolint:errorlint // any cause means that the node reconnects
}
