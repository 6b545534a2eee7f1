// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
)

const (
	metricsHeaderTimeout = 5 * time.Second
	// The endpoint is unauthenticated, so both requests and idle connections have a timeout.
	metricsTimeout     = 30 * time.Second
	metricsIdleTimeout = 90 * time.Second
	metricsStopTimeout = time.Second
)

// NewRegistry returns a registry with the Go runtime and process metrics.
func NewRegistry() *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return registry
}

// MetricsServer serves /metrics and optional health checks over plain HTTP. Its address should be on loopback or protected by a
// NetworkPolicy.
type MetricsServer struct {
	listener net.Listener
	mux      *http.ServeMux
	server   *http.Server
}

// ListenMetrics opens the listener for --metrics-address.
func ListenMetrics(ctx context.Context, address string, registry prometheus.Gatherer) (*MetricsServer, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listening on --metrics-address %s: %w", address, err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(withoutPodSeries(registry), promhttp.HandlerOpts{}))
	return &MetricsServer{listener: listener, mux: mux, server: &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: metricsHeaderTimeout,
		ReadTimeout:       metricsTimeout,
		WriteTimeout:      metricsTimeout,
		IdleTimeout:       metricsIdleTimeout,
	}}, nil
}

// withoutPodSeries omits the metrics that name a pod or a namespace, because any pod may scrape this endpoint. The kubelet API, which
// authorizes its clients, serves them.
func withoutPodSeries(registry prometheus.Gatherer) prometheus.Gatherer {
	isPodLabel := func(label *dto.LabelPair) bool {
		return slices.Contains([]string{"namespace", "pod", "pod_uid"}, label.GetName())
	}
	namesPod := func(metric *dto.Metric) bool { return slices.ContainsFunc(metric.GetLabel(), isPodLabel) }
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := registry.Gather()
		return slices.DeleteFunc(families, func(family *dto.MetricFamily) bool { return slices.ContainsFunc(family.GetMetric(), namesPod) }), err
	})
}

// Handle registers a health check that responds with 200, or with 503 and the error. It must be called before Serve.
func (m *MetricsServer) Handle(pattern string, check func() error) {
	m.mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if err := check(); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = fmt.Fprintln(w, err)
			return
		}
		_, _ = fmt.Fprintln(w, "ok")
	})
}

// Address returns the address of the listener.
func (m *MetricsServer) Address() string { return m.listener.Addr().String() }

// Serve handles requests until ctx is canceled.
func (m *MetricsServer) Serve(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	serving, served := context.WithCancel(ctx)
	defer served()
	wg.Go(func() {
		<-serving.Done()
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), metricsStopTimeout)
		defer cancel()
		// A scrape that outlasts the timeout is cut off when the process exits.
		_ = m.server.Shutdown(stopping)
	})
	if err := m.server.Serve(m.listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// StartHealth serves metrics and health probes on address, if set, until ctx is canceled or stop is called. It returns as
// soon as the listener is open; stop blocks until the server has stopped.
func StartHealth(
	ctx context.Context, address string, registry prometheus.Gatherer, live, ready func() error, logger *slog.Logger,
) (stop func() error, err error) {
	if address == "" {
		return func() error { return nil }, nil
	}
	server, err := ListenMetrics(ctx, address, registry)
	if err != nil {
		return nil, err
	}
	server.Handle("GET /healthz", live)
	server.Handle("GET /readyz", ready)
	logger.Info("Serving metrics and probes", "address", server.Address())
	ctx, cancel := context.WithCancel(ctx)
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx) }()
	return func() error { cancel(); return <-served }, nil
}
