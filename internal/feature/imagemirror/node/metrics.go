// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// The values of the labels "route" and "result".
const (
	routeCluster = "cluster"
	routeDirect  = "direct"

	resultOK     = "ok"
	resultFailed = "failed"
	resultDenied = "denied"
)

type metrics struct {
	bytes           prometheus.Counter
	pulls, requests *prometheus.CounterVec
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	factory := promauto.With(registerer)
	return &metrics{
		bytes: factory.NewCounter(prometheus.CounterOpts{
			Name: "tombolo_image_mirror_bytes_total", Help: "Bytes of image manifests and blobs that the node process has sent to its " +
				"host, for pulls from the registries in --images-via-cluster.",
		}),
		pulls: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_image_mirror_pulls_total",
			Help: "Number of image pulls from the registries in --images-via-cluster, by route and result. The route is cluster for a " +
				"pull through the node process, or direct if the host fell back to pulling from the registry itself.",
		}, []string{"route", "result"}),
		requests: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_image_mirror_requests_total",
			Help: "Number of requests for image manifests and blobs that the host sent to the node process, by result: ok, failed or " +
				"denied. A request is denied if it does not belong to an image pull in progress.",
		}, []string{"result"}),
	}
}

func (m *metrics) sent(bytes int) { m.bytes.Add(float64(bytes)) }

func (m *metrics) requested(result string) { m.requests.WithLabelValues(result).Inc() }

func (m *metrics) pulled(route string, err error) {
	result := resultOK
	if err != nil {
		result = resultFailed
	}
	m.pulls.WithLabelValues(route, result).Inc()
}
