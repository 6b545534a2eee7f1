// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
	"k8s.io/component-base/metrics/legacyregistry"
)

// The kubelet's resource metrics, which metrics-server scrapes for kubectl top and autoscalers.
var (
	podLabels       = []string{"pod", "namespace"}
	containerLabels = []string{"container", "pod", "namespace"}

	nodeCPU         = prometheus.NewDesc("node_cpu_usage_seconds_total", "Cumulative CPU time consumed by the node in core-seconds.", nil, nil)
	nodeMemory      = prometheus.NewDesc("node_memory_working_set_bytes", "Current working set of the node in bytes.", nil, nil)
	podCPU          = prometheus.NewDesc("pod_cpu_usage_seconds_total", "Cumulative CPU time consumed by the pod in core-seconds.", podLabels, nil)
	podMemory       = prometheus.NewDesc("pod_memory_working_set_bytes", "Current working set of the pod in bytes.", podLabels, nil)
	containerCPU    = prometheus.NewDesc("container_cpu_usage_seconds_total", "Cumulative CPU time consumed by the container in core-seconds.", containerLabels, nil)
	containerMemory = prometheus.NewDesc("container_memory_working_set_bytes", "Current working set of the container in bytes.", containerLabels, nil)
	containerSwap   = prometheus.NewDesc("container_swap_usage_bytes", "Current swap usage of the container in bytes.", containerLabels, nil)
	containerStart  = prometheus.NewDesc("container_start_time_seconds", "Start time of the container since the Unix epoch in seconds.", containerLabels, nil)
	scrapeError     = prometheus.NewDesc("resource_scrape_error", "1 if there was an error while getting container metrics, 0 otherwise.", nil, nil)
)

// collector adapts a function to prometheus.Collector for a single scrape.
type collector func(ch chan<- prometheus.Metric)

// Describe sends no descriptors, which makes this an unchecked collector whose metrics may vary between scrapes.
func (c collector) Describe(chan<- *prometheus.Desc) {}

func (c collector) Collect(ch chan<- prometheus.Metric) { c(ch) }

// scraper creates the handlers of the routes that serve Prometheus metrics.
type scraper struct {
	timeout time.Duration
	log     *slog.Logger
}

// serveCollected returns a handler that runs collect on every scrape, bounded by CallTimeout. It also serves the metrics of others.
func (s scraper) serveCollected(collect func(context.Context, chan<- prometheus.Metric), others ...prometheus.Gatherer) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), s.timeout)
		defer cancel()
		registry := prometheus.NewRegistry()
		registry.MustRegister(collector(func(ch chan<- prometheus.Metric) { collect(ctx, ch) }))
		s.metricsOf(append(prometheus.Gatherers{registry}, others...)).ServeHTTP(w, r)
	}
}

// metricsOf returns a handler for g that logs gathering errors and serves the remaining metrics.
func (s scraper) metricsOf(g prometheus.Gatherer) http.Handler {
	return promhttp.HandlerFor(g, promhttp.HandlerOpts{
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelError), ErrorHandling: promhttp.ContinueOnError,
	})
}

// collectResources collects node, pod and container usage for /metrics/resource.
func (u *usageReader) collectResources(ctx context.Context, ch chan<- prometheus.Metric) {
	pods, err := u.usage(ctx)
	u.collectScrapeError(ch, scrapeError, err)
	if cpu, memory, at := u.nodeUsage(); !at.IsZero() {
		send(ch, nodeMemory, prometheus.GaugeValue, float64(memory), at)
		if cpu > 0 { // a host that cannot read /proc/stat reports none
			send(ch, nodeCPU, prometheus.CounterValue, cpu.Seconds(), at)
		}
	}
	for _, p := range pods {
		at := u.localTime(p.at())
		if cpu := p.cpu(); cpu != nil {
			send(ch, podCPU, prometheus.CounterValue, coreSeconds(cpu), at, p.name, p.namespace)
		}
		send(ch, podMemory, prometheus.GaugeValue, float64(p.memory()), at, p.name, p.namespace)
		for _, c := range p.containers {
			at, labels := u.localTime(c.at()), []string{c.Name, p.name, p.namespace}
			send(ch, containerCPU, prometheus.CounterValue, coreSeconds(c.GetCpu()), at, labels...)
			send(ch, containerMemory, prometheus.GaugeValue, float64(c.GetMemory().GetWorkingSetBytes().GetValue()), at, labels...)
			if swap := c.GetSwap().GetSwapUsageBytes(); swap != nil {
				send(ch, containerSwap, prometheus.GaugeValue, float64(swap.GetValue()), at, labels...)
			}
			ch <- prometheus.MustNewConstMetric(containerStart, prometheus.GaugeValue, sinceEpoch(c.started), labels...)
		}
	}
}

// collectScrapeError sets a scrape error gauge to 1 and logs err if it is non-nil, and to 0 otherwise.
func (u *usageReader) collectScrapeError(ch chan<- prometheus.Metric, desc *prometheus.Desc, err error) {
	failed := 0.0
	if err != nil {
		failed = 1
		u.o.Logger.Warn("Failed to get container stats", "error", err)
	}
	ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, failed)
}

func send(ch chan<- prometheus.Metric, desc *prometheus.Desc, kind prometheus.ValueType, value float64, at time.Time, labels ...string) {
	ch <- prometheus.NewMetricWithTimestamp(at, prometheus.MustNewConstMetric(desc, kind, value, labels...))
}

func sinceEpoch(at time.Time) float64 { return float64(at.UnixNano()) / float64(time.Second) }

// filterMetrics returns a Gatherer for the metric families of g whose names satisfy wanted.
func filterMetrics(g prometheus.Gatherer, wanted func(name string) bool) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		all, err := g.Gather()
		return slices.DeleteFunc(all, func(f *dto.MetricFamily) bool { return !wanted(f.GetName()) }), err
	})
}

// withClientMetrics adds client-go's rest_client_ metrics, which are in a global registry if the program has imported
// k8s.io/component-base/metrics/prometheus/restclient. It adds nothing if g has such metrics itself.
func withClientMetrics(g prometheus.Gatherer) prometheus.Gatherer {
	ofClient := func(name string) bool { return strings.HasPrefix(name, "rest_client_") }
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		all, err := g.Gather()
		if slices.ContainsFunc(all, func(f *dto.MetricFamily) bool { return ofClient(f.GetName()) }) {
			return all, err
		}
		client, clientErr := filterMetrics(legacyregistry.DefaultGatherer, ofClient).Gather()
		return append(all, client...), errors.Join(err, clientErr)
	})
}
