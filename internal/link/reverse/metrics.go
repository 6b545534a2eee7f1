// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package reverse

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Values of the reason label.
const (
	refusedHandshake = "handshake"
	refusedName      = "name"
	refusedTaken     = "taken"
	refusedRevoked   = "revoked"
	refusedUnknown   = "unknown"
	refusedBusy      = "busy"
)

type metrics struct {
	refused   *prometheus.CounterVec
	takeovers prometheus.Counter
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	m := &metrics{
		refused: promauto.With(registerer).NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_node_host_connections_refused_total",
			Help: "Number of rejected host connections, by reason: handshake (TLS failed), name (wrong host name), taken (another host has the name), revoked, unknown (the revocation check failed) or busy (too many unauthenticated connections). Excludes peers that disconnected on their own.",
		}, []string{"reason"}),
		takeovers: promauto.With(registerer).NewCounter(prometheus.CounterOpts{
			Name: "tombolo_node_host_takeovers_total",
			Help: "Number of host connections that replaced a connection the node considered alive. A steady increase means that two machines share a certificate.",
		}),
	}
	for _, reason := range []string{refusedHandshake, refusedName, refusedTaken, refusedRevoked, refusedUnknown, refusedBusy} {
		m.refused.WithLabelValues(reason)
	}
	return m
}
