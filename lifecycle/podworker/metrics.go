// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

type metrics struct {
	duration   *prometheus.HistogramVec
	start      prometheus.Histogram
	containers prometheus.Histogram
	working    *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		duration: factory.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "kubelet_pod_worker_duration_seconds",
			Help:    "Duration in seconds of one pod worker sync, including the wait for a fresh runtime status.",
			Buckets: prometheus.DefBuckets,
		}, []string{"operation_type"}),
		start: factory.NewHistogram(prometheus.HistogramOpts{
			Name:    "kubelet_pod_worker_start_duration_seconds",
			Help:    "Duration in seconds from the node first seeing a pod to the start of its first sync.",
			Buckets: prometheus.DefBuckets,
		}),
		containers: factory.NewHistogram(prometheus.HistogramOpts{
			Name:    "kubelet_containers_per_pod_count",
			Help:    "Number of regular containers per pod.",
			Buckets: prometheus.ExponentialBuckets(1, 2, 5),
		}),
		working: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "kubelet_working_pods",
			Help: "Number of pods with a worker, by the phase of the worker, whether the pod is still desired, and whether it is static.",
		}, []string{"lifecycle", "config", "static"}),
	}
}

func (m *metrics) begun(j job, waited time.Duration) {
	if j.phase == PhaseSync {
		m.start.Observe(waited.Seconds())
	}
	m.containers.Observe(float64(len(j.pod.Spec.Containers)))
}

func (m *metrics) observe(j job, took time.Duration) {
	op := j.update.String()
	if j.phase == PhaseTerminated {
		op = "terminated"
	}
	m.duration.WithLabelValues(op).Observe(took.Seconds())
}

// working is a label set of kubelet_working_pods.
type working struct{ lifecycle, config, static string }

// setWorking updates kubelet_working_pods. Unused label sets are set to zero, so that their series do not disappear.
func (m *metrics) setWorking(byUID map[types.UID]*worker, desired sets.Set[types.UID]) {
	counts := map[working]int{}
	for _, phase := range []Phase{PhaseSync, PhaseTerminating, PhaseTerminated} {
		for _, config := range []string{"desired", "orphan"} {
			for _, static := range []bool{false, true} {
				counts[working{phase.String(), config, podrules.StaticLabel(static)}] = 0
			}
		}
		counts[working{phase.String(), "runtime_only", "unknown"}] = 0
	}
	for uid, wk := range byUID {
		phase := min(wk.state.phase(), PhaseTerminated) // finished pods count as terminated
		labels := working{lifecycle: phase.String(), config: "runtime_only", static: "unknown"}
		if wk.pod != nil {
			labels.config, labels.static = "orphan", podrules.StaticLabel(cri.Static(wk.pod))
			if desired.Has(uid) {
				labels.config = "desired"
			}
		}
		counts[labels]++
	}
	for l, n := range counts {
		m.working.WithLabelValues(l.lifecycle, l.config, l.static).Set(float64(n))
	}
}
