// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pleg

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

type metrics struct {
	duration    prometheus.Histogram
	podDuration prometheus.Histogram
	interval    prometheus.Histogram
	lastSeen    prometheus.Gauge
	discarded   prometheus.Counter
	stale       prometheus.Gauge
	mismatches  prometheus.Counter
	pods        prometheus.Gauge
	containers  *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		duration: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "kubelet_pleg_relist_duration_seconds",
			Help: "Duration in seconds of relisting all pods, excluding the concurrent inspections of changed pods.",
		}),
		podDuration: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "kubelet_pleg_pod_relist_duration_seconds",
			Help: "Duration in seconds of relisting a single pod on demand, excluding its inspection.",
		}),
		interval: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "kubelet_pleg_relist_interval_seconds",
			Help: "Interval in seconds between the starts of relists.",
		}),
		lastSeen: factory.NewGauge(prometheus.GaugeOpts{
			Name: "kubelet_pleg_last_seen_seconds",
			Help: "Unix time in seconds when the PLEG last observed the runtime, through a successful list or a matching digest from the host.",
		}),
		discarded: factory.NewCounter(prometheus.CounterOpts{
			Name: "kubelet_pleg_discard_events",
			Help: "Number of events discarded because the event channel was full.",
		}),
		stale: factory.NewGauge(prometheus.GaugeOpts{
			Name: "tombolo_pleg_stale_pods",
			Help: "Number of pods whose cached status is outdated because their inspection is slow or has failed.",
		}),
		mismatches: factory.NewCounter(prometheus.CounterOpts{
			Name: "tombolo_pleg_digest_mismatches_total",
			Help: "Number of relists triggered because the host's container digest did not match the PLEG cache.",
		}),
		pods: factory.NewGauge(prometheus.GaugeOpts{
			Name: "kubelet_running_pods",
			Help: "Number of pods that have a ready pod sandbox.",
		}),
		containers: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "kubelet_running_containers",
			Help: "Number of containers by state.",
		}, []string{"container_state"}),
	}
}

func (m *metrics) count(records map[types.UID]*record) {
	ready := 0
	states := map[string]int{}
	for _, r := range records {
		for _, box := range r.listed.sandboxes {
			if box.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
				ready++
				break
			}
		}
		for _, c := range r.listed.containers {
			states[cri.StateOf(c.GetState()).String()]++
		}
	}
	m.pods.Set(float64(ready))
	m.containers.Reset()
	for state, n := range states {
		m.containers.WithLabelValues(state).Set(float64(n))
	}
}

func (m *metrics) seen(at time.Time) { m.lastSeen.Set(float64(at.UnixNano()) / float64(time.Second)) }
