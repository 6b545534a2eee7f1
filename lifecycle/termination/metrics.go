// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	hooks    *prometheus.CounterVec
	cutShort prometheus.Counter
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		hooks: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_prestop_hooks_total",
			Help: "Cumulative number of finished preStop hooks, by outcome. A hook that is joined by a retry counts once.",
		}, []string{"outcome"}),
		cutShort: factory.NewCounter(prometheus.CounterOpts{
			Name: "kubelet_sleep_action_terminated_early_total",
			Help: "Cumulative number of sleep hooks that were terminated early because the grace period expired.",
		}),
	}
}
