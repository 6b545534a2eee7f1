// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"maps"
	"time"

	shutdownnode "github.com/tombolo-dev/tombolo/internal/feature/shutdown/node"
	shutdownpb "github.com/tombolo-dev/tombolo/internal/feature/shutdown/pb"
	"github.com/tombolo-dev/tombolo/provider/hostconn"
)

// shutdownManager returns nil if graceful shutdown is off.
func (o *Options) shutdownManager(n *assembly, conn *hostconn.Connection) *shutdownnode.Manager {
	periods := maps.Clone(o.ShutdownGracePeriods)
	var total time.Duration
	for priority, period := range periods {
		periods[priority] = max(period, 0)
		total += periods[priority]
	}
	if total <= 0 {
		return nil
	}
	return shutdownnode.New(shutdownnode.Options{
		Host: shutdownpb.NewShutdownServiceClient(conn.Extensions), Period: total,
		Terminate: func(ctx context.Context, deadline time.Time, done func()) {
			n.engine.ShutDown(ctx, periods, deadline, done)
		},
		Changed: n.status.SyncNow, Event: n.status.Event, Clock: o.Clock, Logger: o.Logger.With("part", "shutdown"),
	})
}

// engineReady returns why the engine cannot run pods, or nil if it can.
func (n *assembly) engineReady() error {
	if n.shutdown != nil {
		if err := n.shutdown.Err(); err != nil {
			return err
		}
	}
	return n.engine.Healthy()
}
