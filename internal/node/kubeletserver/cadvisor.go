// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

// The cAdvisor metrics that can be derived from CRI stats. Dashboards and alerts depend on these names and labels.
var (
	cadvisorLabels = []string{"container", "id", "image", "name", "namespace", "pod"}
	rootLabels     = []string{"", "/", "", "", "", ""}

	cadvisorCPU = prometheus.NewDesc("container_cpu_usage_seconds_total", "Cumulative CPU time consumed in core-seconds.",
		append(slices.Clone(cadvisorLabels), "cpu"), nil)
	cadvisorFaults = prometheus.NewDesc("container_memory_failures_total", "Cumulative count of page faults.",
		append(slices.Clone(cadvisorLabels), "failure_type", "scope"), nil)
	cadvisorWorkingSet = cadvisorDesc("container_memory_working_set_bytes", "Current working set in bytes.")
	cadvisorMemory     = cadvisorDesc("container_memory_usage_bytes", "Current memory usage in bytes, including the page cache.")
	cadvisorRSS        = cadvisorDesc("container_memory_rss", "Size of RSS (anonymous memory) in bytes.")
	cadvisorSwap       = cadvisorDesc("container_memory_swap", "Container swap usage in bytes.")
	cadvisorFiles      = cadvisorDesc("container_fs_usage_bytes", "Bytes used by the container's writable layer.")
	cadvisorFilesLimit = cadvisorDesc("container_fs_limit_bytes", "Capacity in bytes of the filesystem that holds the container's writable layer.")
	cadvisorLastSeen   = cadvisorDesc("container_last_seen", "Time at which the container was last seen, in seconds since the Unix epoch.")
	cadvisorStart      = cadvisorDesc("container_start_time_seconds", "Start time of the container since the Unix epoch in seconds.")
	cadvisorLimit      = cadvisorDesc("container_spec_memory_limit_bytes", "Memory limit of the container in bytes, 0 if unlimited.")
	cadvisorShares     = cadvisorDesc("container_spec_cpu_shares", "CPU shares of the container.")
	cadvisorPeriod     = cadvisorDesc("container_spec_cpu_period", "CPU CFS period of the container in microseconds.")
	cadvisorQuota      = cadvisorDesc("container_spec_cpu_quota", "CPU CFS quota of the container in microseconds per period.")
	cadvisorPressure   = map[string]pressureDescs{"cpu": pressureOf("cpu"), "memory": pressureOf("memory"), "io": pressureOf("io")}
	cadvisorReceived   = cadvisorNetwork("container_network_receive_bytes_total", "Cumulative count of bytes received.")
	cadvisorReceiveErr = cadvisorNetwork("container_network_receive_errors_total", "Cumulative count of errors encountered while receiving.")
	cadvisorSent       = cadvisorNetwork("container_network_transmit_bytes_total", "Cumulative count of bytes transmitted.")
	cadvisorSendErr    = cadvisorNetwork("container_network_transmit_errors_total", "Cumulative count of errors encountered while transmitting.")
	cadvisorError      = prometheus.NewDesc("container_scrape_error", "1 if there was an error while getting container metrics, 0 otherwise.", nil, nil)
	machineCores       = prometheus.NewDesc("machine_cpu_cores", "Number of logical CPU cores.", nil, nil)
	machineMemory      = prometheus.NewDesc("machine_memory_bytes", "Amount of memory installed on the machine in bytes.", nil, nil)
)

func cadvisorDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, cadvisorLabels, nil)
}

// pressureDescs are the pressure stall information (PSI) metrics of one resource: the "some" and "full" totals.
type pressureDescs struct{ some, all *prometheus.Desc }

func pressureOf(resource string) pressureDescs {
	name := "container_pressure_" + resource
	return pressureDescs{
		some: cadvisorDesc(name+"_waiting_seconds_total", "Total time in seconds that some tasks in the container waited for "+resource+" (PSI some)."),
		all:  cadvisorDesc(name+"_stalled_seconds_total", "Total time in seconds that all tasks in the container were stalled on "+resource+" (PSI full)."),
	}
}

func cadvisorNetwork(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, append(slices.Clone(cadvisorLabels), "interface"), nil)
}

// cadvisorCollector combines the runtime's stats and the host's counters into cAdvisor's metrics.
type cadvisorCollector struct {
	reader *usageReader
	host   *hostStats
	clock  clock.PassiveClock
}

// collectCadvisor collects the machine, container and pod network metrics for /metrics/cadvisor.
func (cc *cadvisorCollector) collectCadvisor(ctx context.Context, ch chan<- prometheus.Metric) {
	pods, err := cc.reader.usage(ctx)
	cc.reader.collectScrapeError(ch, cadvisorError, err)
	var counters *statspb.ReadCountersResponse
	if err == nil {
		counters = cc.host.counters(ctx, pods)
	}
	cc.collectMachine(ch)
	collectInterfaces(ch, counters.GetMachine().GetInterfaces(), cc.clock.Now(), rootLabels)
	for _, p := range pods {
		for _, c := range p.containers {
			cc.collectContainer(ch, p, c, counters.GetContainers()[c.ID])
		}
		if p.sandbox != nil {
			cc.collectNetwork(ch, p, counters.GetSandboxes()[p.sandbox.ID])
		}
	}
}

// collectMachine collects the host's capacity, and its usage as that of the root cgroup (id "/").
func (cc *cadvisorCollector) collectMachine(ch chan<- prometheus.Metric) {
	facts := cc.reader.o.Facts()
	if facts == nil {
		return
	}
	ch <- prometheus.MustNewConstMetric(machineCores, prometheus.GaugeValue, float64(facts.CPUs))
	ch <- prometheus.MustNewConstMetric(machineMemory, prometheus.GaugeValue, float64(facts.MemoryBytes))
	cpu, memory, at := cc.reader.nodeUsage()
	send(ch, cadvisorWorkingSet, prometheus.GaugeValue, float64(memory), at, rootLabels...)
	if cpu > 0 {
		send(ch, cadvisorCPU, prometheus.CounterValue, cpu.Seconds(), at, append(slices.Clone(rootLabels), "total")...)
	}
}

func (cc *cadvisorCollector) collectContainer(ch chan<- prometheus.Metric, p *podUsage, c containerUsage, counters *statspb.Container) {
	at, labels := cc.reader.localTime(c.at()), []string{c.Name, "/" + c.ID, c.Image, c.ID, p.namespace, p.name}
	send(ch, cadvisorCPU, prometheus.CounterValue, coreSeconds(c.GetCpu()), at, append(slices.Clone(labels), "total")...)
	send(ch, cadvisorStart, prometheus.GaugeValue, sinceEpoch(c.started), at, labels...)
	send(ch, cadvisorLastSeen, prometheus.GaugeValue, float64(at.Unix()), at, labels...)
	if images := cc.reader.o.Facts().Filesystem(host.ImageFS); images != nil {
		send(ch, cadvisorFilesLimit, prometheus.GaugeValue, float64(images.CapacityBytes), at, labels...)
	}
	collectPageFaults(ch, c.GetMemory(), at, labels)
	if counters != nil {
		collectCgroup(ch, c, counters, at, labels)
	}
	for desc, value := range map[*prometheus.Desc]*runtimeapi.UInt64Value{
		cadvisorWorkingSet: c.GetMemory().GetWorkingSetBytes(), cadvisorMemory: c.GetMemory().GetUsageBytes(),
		cadvisorRSS: c.GetMemory().GetRssBytes(), cadvisorSwap: c.GetSwap().GetSwapUsageBytes(),
		cadvisorFiles: c.GetWritableLayer().GetUsedBytes(),
	} {
		if value != nil {
			send(ch, desc, prometheus.GaugeValue, float64(value.GetValue()), at, labels...)
		}
	}
	for resource, psi := range map[string]*runtimeapi.PsiStats{"cpu": c.GetCpu().GetPsi(), "memory": c.GetMemory().GetPsi(), "io": c.GetIo().GetPsi()} {
		if psi != nil {
			desc := cadvisorPressure[resource]
			send(ch, desc.some, prometheus.CounterValue, float64(psi.GetSome().GetTotal())/float64(time.Second), at, labels...)
			send(ch, desc.all, prometheus.CounterValue, float64(psi.GetFull().GetTotal())/float64(time.Second), at, labels...)
		}
	}
	if r := c.Resources; r != nil {
		send(ch, cadvisorLimit, prometheus.GaugeValue, float64(max(r.MemoryLimitBytes, 0)), at, labels...)
		send(ch, cadvisorShares, prometheus.GaugeValue, float64(r.CPUShares), at, labels...)
		if r.CPUQuota > 0 {
			send(ch, cadvisorPeriod, prometheus.GaugeValue, float64(r.CPUPeriod), at, labels...)
			send(ch, cadvisorQuota, prometheus.GaugeValue, float64(r.CPUQuota), at, labels...)
		}
	}
}

// collectPageFaults reports the runtime's counts under both of cAdvisor's scopes, which differ only for a container with child cgroups.
func collectPageFaults(ch chan<- prometheus.Metric, memory *runtimeapi.MemoryUsage, at time.Time, labels []string) {
	for kind, count := range map[string]*runtimeapi.UInt64Value{"pgfault": memory.GetPageFaults(), "pgmajfault": memory.GetMajorPageFaults()} {
		if count == nil {
			continue
		}
		for _, scope := range []string{"container", "hierarchy"} {
			send(ch, cadvisorFaults, prometheus.CounterValue, float64(count.GetValue()), at, append(slices.Clone(labels), kind, scope)...)
		}
	}
}

// collectNetwork collects the counters of a pod's network interfaces. As with cAdvisor, the container label is empty, and the
// image and name are the sandbox's. The runtime's counters, which lack packets, are the fallback for the host's.
func (cc *cadvisorCollector) collectNetwork(ch chan<- prometheus.Metric, p *podUsage, sandbox *statspb.Sandbox) {
	at, ofSandbox := cc.reader.localTime(p.at()), []string{"", "/pod" + string(p.uid), sandbox.GetImage(), p.sandbox.ID, p.namespace, p.name}
	if interfaces := sandbox.GetInterfaces(); len(interfaces) > 0 {
		collectInterfaces(ch, interfaces, at, ofSandbox)
		return
	}
	for _, i := range p.podLevel.GetNetwork().GetInterfaces() {
		labels := append(slices.Clone(ofSandbox), i.GetName())
		for desc, value := range map[*prometheus.Desc]*runtimeapi.UInt64Value{
			cadvisorReceived: i.GetRxBytes(), cadvisorReceiveErr: i.GetRxErrors(),
			cadvisorSent: i.GetTxBytes(), cadvisorSendErr: i.GetTxErrors(),
		} {
			send(ch, desc, prometheus.CounterValue, float64(value.GetValue()), at, labels...)
		}
	}
}
