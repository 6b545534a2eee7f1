// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package evict

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	evictions *prometheus.CounterVec
	took      prometheus.Histogram
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		evictions: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_evictions",
			Help: "Cumulative number of pod evictions, by eviction signal.",
		}, []string{"eviction_signal"}),
		took: factory.NewHistogram(prometheus.HistogramOpts{
			Name:    "tombolo_pod_disk_usage_duration_seconds",
			Help:    "Duration in seconds of measuring the disk usage of a pod that has storage limits.",
			Buckets: prometheus.ExponentialBuckets(0.001, 4, 9),
		}),
	}
}
