// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics is an Observer that records runtime operations under the kubelet's metric names.
type Metrics struct {
	total    *prometheus.CounterVec
	errors   *prometheus.CounterVec
	duration *prometheus.HistogramVec
}

var _ Observer = (*Metrics)(nil)

const labelOperationType = "operation_type"

// NewMetrics returns Metrics and registers them with r unless r is nil. It panics if they are already registered.
func NewMetrics(r prometheus.Registerer) *Metrics {
	factory := promauto.With(r)
	return &Metrics{
		total: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_runtime_operations_total",
			Help: "Cumulative number of runtime operations by operation type.",
		}, []string{labelOperationType}),
		errors: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_runtime_operations_errors_total",
			Help: "Cumulative number of runtime operation errors by operation type.",
		}, []string{labelOperationType}),
		duration: factory.NewHistogramVec(prometheus.HistogramOpts{
			Name: "kubelet_runtime_operations_duration_seconds",
			Help: "Duration in seconds of runtime operations by operation type.",
			// The kubelet uses the same buckets.
			Buckets: prometheus.ExponentialBuckets(.005, 2.5, 14),
		}, []string{labelOperationType}),
	}
}

// Observe records one operation.
func (m *Metrics) Observe(operation string, took time.Duration, err error) {
	m.total.WithLabelValues(operation).Inc()
	m.duration.WithLabelValues(operation).Observe(took.Seconds())
	if err != nil {
		m.errors.WithLabelValues(operation).Inc()
	}
}
