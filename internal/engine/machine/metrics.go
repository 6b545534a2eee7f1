// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	hostUp      prometheus.Gauge
	runtimeUp   prometheus.Gauge
	clockOffset prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	gauge := func(name, help string) prometheus.Gauge {
		return promauto.With(r).NewGauge(prometheus.GaugeOpts{Namespace: "tombolo", Name: name, Help: help})
	}
	return &metrics{
		hostUp:      gauge("host_up", "Whether the link to the host is up (1) or down (0)."),
		runtimeUp:   gauge("runtime_up", "Whether the host's container runtime is responding (1) or not (0)."),
		clockOffset: gauge("host_clock_offset_seconds", "Offset of the host's wall clock from the node process's, in seconds. Positive if the host is ahead."),
	}
}

// lineCollector exports the host's measurements of the link while that is up.
func (m *Monitor) lineCollector() prometheus.Collector {
	roundTrip := prometheus.NewDesc("tombolo_host_round_trip_seconds",
		"Smoothed round trip of the link's main connection, as the host's kernel measures it.", nil, nil)
	minimum := prometheus.NewDesc("tombolo_host_min_round_trip_seconds",
		"Shortest round trip of the link's main connection in the last 5 minutes.", nil, nil)
	retransmissions := prometheus.NewDesc("tombolo_host_retransmissions_total",
		"Number of TCP segments that the host has retransmitted on the link's main connection.", nil, nil)
	return prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		s := m.State()
		if s.Link != nil || s.Facts == nil || s.Facts.Line == nil {
			return
		}
		line := s.Facts.Line
		out <- prometheus.MustNewConstMetric(roundTrip, prometheus.GaugeValue, line.RoundTrip.Seconds())
		out <- prometheus.MustNewConstMetric(minimum, prometheus.GaugeValue, line.RecentMinimum.Seconds())
		out <- prometheus.MustNewConstMetric(retransmissions, prometheus.CounterValue, float64(line.Retransmissions))
	})
}

func (m *metrics) observe(s State) {
	m.hostUp.Set(up(s.Facts != nil && s.Link == nil))
	m.runtimeUp.Set(up(s.Runtime != nil && s.Link == nil && s.RuntimeDown == nil))
	m.clockOffset.Set(s.ClockOffset.Seconds())
}

func up(ok bool) float64 {
	if ok {
		return 1
	}
	return 0
}
