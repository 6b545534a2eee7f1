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

// traffic holds the tunnels that a Controller passes to its successor after a component.Restart, so that the pods' connections survive when
// the node takes the pods back after offline operation.
type traffic struct {
	metrics *tunnel.Metrics
	drainer *tunnel.Drainer
	// dialer is the newest Controller's Dialer, which serves all new flows.
	dialer  atomic.Pointer[Dialer]
	tunnels atomic.Pointer[Tunnels]
	// instance identifies the host process to which the tunnels are connected, so that its restart is detected.
	instance uint64
}

// tunnelManager opens and closes the tunnels to the host.
type tunnelManager struct {
	host     networkpb.NetworkServiceClient
	link     Link
	lifetime context.Context // if set, the tunnels stay open until it is canceled
	clock    clock.WithTickerAndDelayedExecution
	logger   *slog.Logger

	traffic *traffic
	tunnels *Tunnels // equals traffic.tunnels, but is nil until this Controller has turned the cluster network on
}

// newTunnelManager returns a tunnelManager whose flows dialer serves. It takes over the tunnels of Options.Previous, if that is set.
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

// ensureTunnels opens the tunnels to the host, unless they are already connected to the host process that instance identifies.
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
