// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

type metrics struct {
	rejections  *prometheus.CounterVec
	preemptions *prometheus.CounterVec
	orphans     prometheus.Counter
	restarted   *prometheus.CounterVec
	start       prometheus.Histogram
	desired     *prometheus.GaugeVec
	active      *prometheus.GaugeVec
	mirrors     prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	static := []string{"static"}
	factory := promauto.With(r)
	return &metrics{
		rejections: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_admission_rejections_total",
			Help: "Cumulative number of pods rejected at admission, by reason.",
		}, []string{"reason"}),
		preemptions: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_preemptions",
			Help: "Cumulative number of pods preempted for a critical pod, by the resource that was lacking.",
		}, []string{"preemption_signal"}),
		orphans: factory.NewCounter(prometheus.CounterOpts{
			Name: "kubelet_orphaned_runtime_pods_total",
			Help: "Cumulative number of running pods found in the runtime whose API object was confirmed to be deleted.",
		}),
		restarted: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_restarted_pods_total",
			Help: "Cumulative number of pods that were removed and added again with the same UID while terminating, by whether they are static.",
		}, static),
		start: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "kubelet_pod_start_duration_seconds",
			Help: "Duration in seconds from the node first seeing a pod to the pod reaching the Running phase.",
			Buckets: []float64{
				.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600,
			},
		}),
		desired: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "kubelet_desired_pods",
			Help: "Number of pods that the node is instructed to run, by whether they are static.",
		}, static),
		active: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "kubelet_active_pods",
			Help: "Number of pods that count as active during admission, by whether they are static.",
		}, static),
		mirrors: factory.NewGauge(prometheus.GaugeOpts{
			Name: "kubelet_mirror_pods",
			Help: "Number of mirror pods that the node tries to create, one per static pod.",
		}),
	}
}

func (m *metrics) setPods(desired, active []*v1.Pod) {
	m.mirrors.Set(float64(countPods(m.desired, desired)))
	countPods(m.active, active)
}

func countPods(to *prometheus.GaugeVec, pods []*v1.Pod) (static int) {
	for _, pod := range pods {
		if cri.Static(pod) {
			static++
		}
	}
	to.WithLabelValues(podrules.StaticLabel(false)).Set(float64(len(pods) - static))
	to.WithLabelValues(podrules.StaticLabel(true)).Set(float64(static))
	return static
}
