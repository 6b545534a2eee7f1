// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"log/slog"
	"sync/atomic"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// traffic is what a Controller passes to its successor after a component.Restart, so that the pods' connections survive the
// hand-back from the offline engine.
type traffic struct {
	metrics *tunnel.Metrics
	drainer *tunnel.Drainer
	// dialer belongs to the newest Controller.
	dialer  atomic.Pointer[Dialer]
	tunnels atomic.Pointer[Tunnels]
	// instance identifies the host process of tunnels.
	instance uint64
}

// tunnelManager opens and closes the tunnels to the host.
type tunnelManager struct {
	host     networkpb.NetworkServiceClient
	link     Link
	lifetime context.Context // optional
	clock    clock.WithTickerAndDelayedExecution
	logger   *slog.Logger

	traffic *traffic
	tunnels *Tunnels // those of traffic, or nil until this Controller has turned the cluster network on
}

// newTunnelManager makes dialer serve the flows, including those of Options.Previous.
func newTunnelManager(o *Options, dialer *Dialer) *tunnelManager {
	m := &tunnelManager{host: o.Host, link: o.Link, lifetime: o.Lifetime, clock: o.Clock, logger: o.Logger}
	if o.Previous != nil {
		m.traffic = o.Previous.tunnels.traffic
		dialer.inherit(o.Previous.dialer)
	} else {
		m.traffic = &traffic{metrics: tunnel.NewMetrics(nil), drainer: tunnel.NewDrainer(o.Clock, o.Logger)}
	}
	toHost := func(target tunnel.Target) (*tunnel.Flow, error) { return m.traffic.tunnels.Load().Open(target) }
	dialer.ToHost = m.traffic.drainer.Track(toHost)
	m.traffic.metrics.Register(o.Registerer)
	m.traffic.dialer.Store(dialer)
	return m
}

// on reports whether the cluster network is on, even if its tunnels have ended.
func (m *tunnelManager) on() bool { return m.tunnels != nil }

func (m *tunnelManager) connected() bool { return m.on() && m.tunnels.Err() == nil }

// ensureTunnels opens the tunnels, unless they run and belong to the host process with this instance.
func (m *tunnelManager) ensureTunnels(ctx context.Context, instance uint64) {
	t := m.traffic
	m.tunnels = t.tunnels.Load()
	if m.connected() && t.instance == instance {
		return
	}
	m.closeTunnels()
	if m.lifetime != nil {
		ctx = m.lifetime
	}
	serve := func(flow *tunnel.Flow) { t.dialer.Load().Serve(flow) }
	o := tunnel.Options{Accept: t.drainer.GateAccept(serve, 0), Metrics: t.metrics, Clock: m.clock}
	if instance != 0 && m.link.Lanes != nil {
		m.tunnels = OpenResumableTunnels(ctx, m.host, m.link, o, m.logger)
	} else {
		m.tunnels = OpenTunnels(ctx, m.host, o)
	}
	t.instance = instance
	t.tunnels.Store(m.tunnels)
}

func (m *tunnelManager) closeTunnels() {
	m.tunnels = nil
	if tunnels := m.traffic.tunnels.Swap(nil); tunnels != nil {
		tunnels.Close()
	}
}
