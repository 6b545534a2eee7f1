// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics are the kubelet's HTTP server metrics. server_type is always "readwrite", because there is no read-only port.
type metrics struct {
	requests *prometheus.CounterVec
	duration *prometheus.HistogramVec
	inflight *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer, node string) *metrics {
	labels := []string{"method", "path", "server_type", "long_running"}
	factory := promauto.With(r)
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "kubelet_node_name", Help: "The node's name. The value is always 1.", ConstLabels: prometheus.Labels{"node": node},
	}, func() float64 { return 1 })
	return &metrics{
		requests: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_http_requests_total",
			Help: "Number of HTTP requests received since the server started.",
		}, labels),
		duration: factory.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "kubelet_http_requests_duration_seconds",
			Help:    "Time in seconds to serve HTTP requests.",
			Buckets: prometheus.DefBuckets,
		}, labels),
		inflight: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "kubelet_http_inflight_requests",
			Help: "Number of HTTP requests being served.",
		}, labels),
	}
}

// begin counts a request and returns the function to call when it finishes.
func (m *metrics) begin(r *http.Request) func(took time.Duration) {
	path := pathBucket(r.URL.Path)
	labels := []string{methodBucket(r.Method), path, "readwrite", strconv.FormatBool(longRunning(path))}
	m.requests.WithLabelValues(labels...).Inc()
	m.inflight.WithLabelValues(labels...).Inc()
	return func(took time.Duration) {
		m.inflight.WithLabelValues(labels...).Dec()
		m.duration.WithLabelValues(labels...).Observe(took.Seconds())
	}
}

// pathBucket returns the first path segment of a known route, or "other", so that callers cannot inflate label cardinality.
func pathBucket(path string) string {
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	switch first {
	case "healthz", "pods", "runningpods", "containerLogs", "exec", "attach", "portForward", "metrics", "stats",
		"logs", "configz", "flagz", "statusz", "debug":
		return first
	default:
		return "other"
	}
}

func longRunning(bucket string) bool {
	return bucket == "exec" || bucket == "attach" || bucket == "portForward" || bucket == "debug"
}

func methodBucket(method string) string {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodOptions,
		http.MethodTrace, http.MethodConnect:
		return method
	default:
		return "other"
	}
}
