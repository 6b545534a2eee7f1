// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Values of the result label.
const (
	resultJoined             = "joined"
	resultRenewed            = "renewed"
	resultRefusedToken       = "refused_token"
	resultRefusedName        = "refused_name"
	resultRefusedCertificate = "refused_certificate"
	resultFailed             = "failed"
)

func newMetrics(registerer prometheus.Registerer) *prometheus.CounterVec {
	requests := promauto.With(registerer).NewCounterVec(prometheus.CounterOpts{
		Name: "tombolo_node_joins_total",
		Help: "Number of join and renewal requests from hosts, by result. Results that start with refused_ should be investigated.",
	}, []string{"result"})
	for _, result := range []string{resultJoined, resultRenewed, resultRefusedToken, resultRefusedName, resultRefusedCertificate, resultFailed} {
		requests.WithLabelValues(result)
	}
	return requests
}

// resultOf returns the result label for a failed request.
func resultOf(err error) string {
	switch {
	case errors.Is(err, errUnknownToken), errors.Is(err, errUsedToken), errors.Is(err, errExpiredToken):
		return resultRefusedToken
	case errors.Is(err, errNameMismatch):
		return resultRefusedName
	case errors.Is(err, errRevoked), errors.Is(err, errUnlisted), errors.Is(err, errNoCredential):
		return resultRefusedCertificate
	}
	return resultFailed
}
