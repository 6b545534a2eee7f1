// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pluginclient

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	calls *prometheus.HistogramVec
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	m := &metrics{calls: prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "tombolo_plugin_call_duration_seconds",
		Help: "Duration of calls to CSI drivers, device plugins and DRA drivers in seconds, by plugin, method and the plugin's status code.",
		// From 5 ms to 2 minutes.
		Buckets: prometheus.ExponentialBuckets(.005, 2.5, 12),
	}, []string{"plugin", "method", "code"})}
	if registerer != nil {
		registerer.MustRegister(m.calls)
	}
	return m
}
