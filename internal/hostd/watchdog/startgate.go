// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"context"
	"time"

	"github.com/containerd/errdefs/pkg/errgrpc"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

const (
	// startsTimeout bounds how long the starts in flight delay a restart, which may be the remedy for their hanging.
	startsTimeout = 30 * time.Second
	// allStarts exceeds any number of concurrent starts.
	allStarts = 1 << 30
)

// StartGate keeps the starts of sandboxes and containers apart from Tombolo's own restarts of containerd, which would fail them or lose
// their outcome. It is safe for concurrent use.
type StartGate struct {
	// entry is held by a restart, and briefly by each start.
	entry    *semaphore.Weighted
	inFlight *semaphore.Weighted
}

// NewStartGate returns an open gate.
func NewStartGate() *StartGate {
	return &StartGate{entry: semaphore.NewWeighted(1), inFlight: semaphore.NewWeighted(allStarts)}
}

// Restart calls restart once the starts in flight have ended, or after startsTimeout. New starts wait until it has returned.
func (g *StartGate) Restart(ctx context.Context, restart func(context.Context) error) error {
	if err := g.entry.Acquire(ctx, 1); err != nil {
		return err
	}
	defer g.entry.Release(1)
	waiting, cancel := context.WithTimeout(ctx, startsTimeout)
	defer cancel()
	if g.inFlight.Acquire(waiting, allStarts) == nil {
		g.inFlight.Release(allStarts)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return restart(ctx)
}

// enter admits a start. Unless it fails, the caller releases inFlight.
func (g *StartGate) enter(ctx context.Context) error {
	if err := g.entry.Acquire(ctx, 1); err != nil {
		return err
	}
	defer g.entry.Release(1)
	return g.inFlight.Acquire(ctx, 1)
}

// Conn returns a CRI connection whose starts pass the gate.
func (g *StartGate) Conn(runtime grpc.ClientConnInterface) grpc.ClientConnInterface {
	return gatedConn{ClientConnInterface: runtime, gate: g}
}

type gatedConn struct {
	grpc.ClientConnInterface
	gate *StartGate
}

// Invoke implements grpc.ClientConnInterface.
func (c gatedConn) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	switch args.(type) {
	case *runtimeapi.RunPodSandboxRequest, *runtimeapi.CreateContainerRequest, *runtimeapi.StartContainerRequest:
		if err := c.gate.enter(ctx); err != nil {
			return errgrpc.ToGRPC(err)
		}
		defer c.gate.inFlight.Release(1)
	}
	return c.ClientConnInterface.Invoke(ctx, method, args, reply, options...)
}
