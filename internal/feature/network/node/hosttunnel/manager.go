// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hosttunnel

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/flows"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/protocol/tunnel"
)

// traffic holds the tunnels that a Manager passes to its successor after a component.Restart, so that the pods' connections survive when
// the node takes the pods back after offline operation.
type traffic struct {
	metrics *tunnel.Metrics
	drainer *tunnel.Drainer
	// dialer is the newest Manager's Dialer, which serves all new flows.
	dialer  atomic.Pointer[flows.Dialer]
	tunnels atomic.Pointer[Tunnels]
	// instance identifies the host process to which the tunnels are connected, so that its restart is detected.
	instance uint64
}

// Options configure a Manager.
type Options struct {
	Host networkpb.NetworkServiceClient
	Link Link
	// If Lifetime is set, the tunnels stay open until it is canceled.
	Lifetime   context.Context
	Clock      clock.WithTickerAndDelayedExecution
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Manager opens and closes the tunnels to the host.
type Manager struct {
	opts Options

	traffic *traffic
	tunnels *Tunnels // equals traffic.tunnels, but is nil until the first call of Ensure
}

// NewManager returns a Manager whose flows dialer serves, and sets dialer.ToHost. It takes over the tunnels of previous, if that is set.
func NewManager(o Options, dialer *flows.Dialer, previous *Manager) *Manager {
	m := &Manager{opts: o}
	if previous != nil {
		m.traffic = previous.traffic
	} else {
		m.traffic = &traffic{metrics: tunnel.NewMetrics(nil), drainer: tunnel.NewDrainer(o.Clock, o.Logger)}
	}
	toHost := func(target tunnel.Target) (*tunnel.Flow, error) { return m.traffic.tunnels.Load().Open(target) }
	dialer.ToHost = m.traffic.drainer.Track(toHost)
	m.traffic.metrics.Register(o.Registerer)
	m.traffic.dialer.Store(dialer)
	return m
}

// Metrics returns the metrics of all flows.
func (m *Manager) Metrics() *tunnel.Metrics { return m.traffic.metrics }

// Drainer returns the Drainer that tracks all flows.
func (m *Manager) Drainer() *tunnel.Drainer { return m.traffic.drainer }

// On reports whether the cluster network is on, even if its tunnels have ended.
func (m *Manager) On() bool { return m.tunnels != nil }

// Connected reports whether the tunnels are open.
func (m *Manager) Connected() bool { return m.On() && m.tunnels.Err() == nil }

// Ensure opens the tunnels to the host, unless they are already connected to the host process that instance identifies.
func (m *Manager) Ensure(ctx context.Context, instance uint64) {
	t := m.traffic
	m.tunnels = t.tunnels.Load()
	if m.Connected() && t.instance == instance {
		return
	}
	m.Close()
	if m.opts.Lifetime != nil {
		ctx = m.opts.Lifetime
	}
	serve := func(flow *tunnel.Flow) { t.dialer.Load().Serve(flow) }
	o := tunnel.Options{Accept: t.drainer.GateAccept(serve, 0), Metrics: t.metrics, Clock: m.opts.Clock}
	if instance != 0 && m.opts.Link.Lanes != nil {
		m.tunnels = OpenResumable(ctx, m.opts.Host, m.opts.Link, o, m.opts.Logger)
	} else {
		m.tunnels = Open(ctx, m.opts.Host, o)
	}
	t.instance = instance
	t.tunnels.Store(m.tunnels)
}

// Close turns the cluster network off, and resets its flows.
func (m *Manager) Close() {
	m.tunnels = nil
	if tunnels := m.traffic.tunnels.Swap(nil); tunnels != nil {
		tunnels.Close()
	}
}
