// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	watches *prometheus.GaugeVec
	tokens  *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		watches: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "tombolo_object_watches",
			Help: "Number of ConfigMaps and Secrets being watched for the node's pods.",
		}, []string{"kind"}),
		tokens: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_token_requests_total",
			Help: "Cumulative number of service account token requests, by outcome.",
		}, []string{"outcome"}),
	}
}
