// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Values of the present_locally and pull_required labels. "unknown" means that the request did not check.
const (
	labelUnknown = "unknown"
	labelTrue    = "true"
	labelFalse   = "false"
)

// sizeBuckets are the kubelet's image size buckets. A size belongs to the last bucket whose lower bound it exceeds.
var sizeBuckets = []struct {
	above uint64 // bytes
	label string
}{
	{0, "0-10MB"},
	{10 << 20, "10MB-100MB"},
	{100 << 20, "100MB-500MB"},
	{500 << 20, "500MB-1GB"},
	{1 << 30, "1GB-5GB"},
	{5 << 30, "5GB-10GB"},
	{10 << 30, "10GB-20GB"},
	{20 << 30, "20GB-30GB"},
	{30 << 30, "30GB-40GB"},
	{40 << 30, "40GB-60GB"},
	{60 << 30, "60GB-100GB"},
	{100 << 30, "GT100GB"},
}

func sizeBucket(bytes uint64) string {
	label := "N/A"
	for _, b := range sizeBuckets {
		if bytes > b.above {
			label = b.label
		}
	}
	return label
}

type metrics struct {
	pullDuration *prometheus.HistogramVec
	requests     *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		pullDuration: factory.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "kubelet_image_pull_duration_seconds",
			Help:    "Duration in seconds of successful image pulls, including time spent queued, by image size bucket.",
			Buckets: []float64{1, 5, 10, 20, 30, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600},
		}, []string{"image_size_in_bytes"}),
		requests: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_image_manager_ensure_image_requests_total",
			Help: "Number of requests to ensure a container's image, by pull policy, local presence and whether a pull was required.",
		}, []string{"pull_policy", "present_locally", "pull_required"}),
	}
}
