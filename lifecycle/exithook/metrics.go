// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

func newHookCounter(r prometheus.Registerer) *prometheus.CounterVec {
	return promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "tombolo_prestop_on_exit_hooks_total",
		Help: "Cumulative number of preStop hooks of containers that exited on their own, by outcome.",
	}, []string{"outcome"})
}
