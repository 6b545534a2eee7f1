// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/tombolo-dev/tombolo/internal/feature/upgrade"
)

var states = []upgrade.State{
	upgrade.Current, upgrade.Disabled, upgrade.Held, upgrade.Waiting, upgrade.Upgrading, upgrade.Failed, upgrade.Stopped,
}

type metrics struct {
	version, state *prometheus.GaugeVec
	// shown is the host version that the version gauge currently exports as its only series.
	shown string
}

func newMetrics() metrics {
	return metrics{
		version: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: upgrade.MetricVersion,
			Help: "Always 1. The label is the Tombolo version that the host last reported.",
		}, []string{"version"}),
		state: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: upgrade.MetricState,
			Help: "1 for the current state of the host's upgrade to the node's binary, and 0 for the others.",
		}, []string{"state"}),
	}
}

func (m *metrics) set(version string, current upgrade.State) {
	if version != m.shown {
		m.version.Reset()
		m.version.WithLabelValues(version).Set(1)
		m.shown = version
	}
	for _, state := range states {
		value := 0.0
		if state == current {
			value = 1
		}
		m.state.WithLabelValues(string(state)).Set(value)
	}
}
