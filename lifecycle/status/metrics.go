// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	v1 "k8s.io/api/core/v1"
)

type metrics struct {
	syncDuration prometheus.Histogram
	apiErrors    *prometheus.CounterVec
	dropped      prometheus.Counter
	terminated   *prometheus.CounterVec
}

func newMetrics(reg prometheus.Registerer) *metrics {
	factory := promauto.With(reg)
	m := &metrics{
		syncDuration: factory.NewHistogram(prometheus.HistogramOpts{
			Name:    "kubelet_pod_status_sync_duration_seconds",
			Help:    "Duration in seconds from the first unwritten change of a pod's status until the API server accepts the latest status.",
			Buckets: []float64{0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20, 30, 45, 60},
		}),
		apiErrors: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "tombolo_pod_status_api_errors_total",
			Help: "Cumulative number of failed pod status API calls, by operation (get, patch, delete). NotFound is not counted.",
		}, []string{"operation"}),
		dropped: factory.NewCounter(prometheus.CounterOpts{
			Name: "tombolo_pod_status_refused_total",
			Help: "Cumulative number of pod statuses dropped because they revived a terminated container that cannot restart.",
		}),
		terminated: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kubelet_terminated_containers_total",
			Help: "Cumulative number of container terminations, by container type, exit code and reason.",
		}, []string{"container_type", "exit_code", "reason"}),
	}
	// A series must start at zero, or rate() misses its first increase.
	for _, operation := range []string{"get", "patch", "delete"} {
		m.apiErrors.WithLabelValues(operation)
	}
	return m
}

// countTerminations counts the containers that are terminated in status but not in old.
func (m *metrics) countTerminations(old, status *v1.PodStatus) {
	for kind, st := range allStatuses(status) {
		ended := st.State.Terminated
		if ended == nil {
			continue
		}
		if before := findStatus(old, kind, st.Name); before != nil && before.State.Terminated != nil {
			continue
		}
		m.terminated.WithLabelValues(kind.MetricLabel(), strconv.Itoa(int(ended.ExitCode)), ended.Reason).Inc()
	}
}
