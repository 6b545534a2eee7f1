// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	labelHandler       = "runtime_handler"
	labelContainerType = "container_type"
	labelCode          = "code"
)

type metrics struct {
	startedPods     prometheus.Counter
	failedPods      prometheus.Counter
	started         *prometheus.CounterVec
	failed          *prometheus.CounterVec
	sandboxDuration *prometheus.HistogramVec
	sandboxErrors   *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		startedPods: factory.NewCounter(prometheus.CounterOpts{
			Name: "kubelet_started_pods_total",
			Help: "Cumulative number of pod sandbox creation attempts.",
		}),
		failedPods: factory.NewCounter(prometheus.CounterOpts{
			Name: "kubelet_started_pods_errors_total",
			Help: "Cumulative number of failed pod sandbox creations, excluding calls that got no response.",
		}),
		started: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_started_containers_total",
			Help: "Cumulative number of container start attempts, by container type.",
		}, []string{labelContainerType}),
		failed: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_started_containers_errors_total",
			Help: "Cumulative number of failed container starts, by container type and waiting reason.",
		}, []string{labelContainerType, labelCode}),
		sandboxDuration: factory.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "kubelet_run_podsandbox_duration_seconds",
			Help:    "Duration in seconds of RunPodSandbox calls, by runtime handler.",
			Buckets: prometheus.DefBuckets,
		}, []string{labelHandler}),
		sandboxErrors: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_run_podsandbox_errors_total",
			Help: "Cumulative number of RunPodSandbox errors, including calls that got no response, by runtime handler.",
		}, []string{labelHandler}),
	}
}

func (m *metrics) ranSandbox(handler string, took time.Duration, err error) {
	m.sandboxDuration.WithLabelValues(handler).Observe(took.Seconds())
	if err != nil {
		m.sandboxErrors.WithLabelValues(handler).Inc()
	}
}
