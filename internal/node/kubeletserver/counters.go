// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
	"github.com/tombolo-dev/tombolo/internal/util/grpcutil"
	"github.com/tombolo-dev/tombolo/internal/util/ratelog"
)

// The cAdvisor metrics that come from the host's kernel counters, because CRI lacks them.
var (
	cadvisorPeriods          = cadvisorDesc("container_cpu_cfs_periods_total", "Number of elapsed CFS enforcement periods.")
	cadvisorThrottledPeriods = cadvisorDesc("container_cpu_cfs_throttled_periods_total", "Number of CFS periods in which the container was throttled.")
	cadvisorThrottled        = cadvisorDesc("container_cpu_cfs_throttled_seconds_total", "Total time in seconds that the container was throttled.")
	cadvisorUser             = cadvisorDesc("container_cpu_user_seconds_total", "Cumulative user CPU time consumed in seconds.")
	cadvisorSystem           = cadvisorDesc("container_cpu_system_seconds_total", "Cumulative system CPU time consumed in seconds.")
	cadvisorCache            = cadvisorDesc("container_memory_cache", "Size of the page cache in bytes.")
	cadvisorOOM              = cadvisorDesc("container_oom_events_total", "Number of the container's processes that the OOM killer has killed.")
	cadvisorThreads          = cadvisorDesc("container_threads", "Number of threads running inside the container.")
	cadvisorThreadsMax       = cadvisorDesc("container_threads_max", "Maximum number of threads in the container, 0 if unlimited.")
	cadvisorProcesses        = cadvisorDesc("container_processes", "Number of processes running inside the container.")
	cadvisorMaxMemory        = cadvisorDesc("container_memory_max_usage_bytes", "Highest recorded memory usage in bytes.")
	cadvisorFailcnt          = cadvisorDesc("container_memory_failcnt", "Number of times that the memory usage has reached the limit.")
	cadvisorMappedFile       = cadvisorDesc("container_memory_mapped_file", "Size of memory-mapped files in bytes.")
	cadvisorActiveFile       = cadvisorDesc("container_memory_total_active_file_bytes", "Size of the active page cache in bytes.")
	cadvisorInactiveFile     = cadvisorDesc("container_memory_total_inactive_file_bytes", "Size of the inactive page cache in bytes.")
	cadvisorKernelMemory     = cadvisorDesc("container_memory_kernel_usage", "Size of kernel memory in bytes.")
	cadvisorReads            = cadvisorDisk("container_fs_reads_total", "Cumulative count of reads completed.")
	cadvisorWrites           = cadvisorDisk("container_fs_writes_total", "Cumulative count of writes completed.")
	cadvisorReadBytes        = cadvisorDisk("container_fs_reads_bytes_total", "Cumulative count of bytes read.")
	cadvisorWrittenBytes     = cadvisorDisk("container_fs_writes_bytes_total", "Cumulative count of bytes written.")
	cadvisorReceivedPackets  = cadvisorNetwork("container_network_receive_packets_total", "Cumulative count of packets received.")
	cadvisorReceiveDropped   = cadvisorNetwork("container_network_receive_packets_dropped_total", "Cumulative count of packets dropped while receiving.")
	cadvisorSentPackets      = cadvisorNetwork("container_network_transmit_packets_total", "Cumulative count of packets transmitted.")
	cadvisorSendDropped      = cadvisorNetwork("container_network_transmit_packets_dropped_total", "Cumulative count of packets dropped while transmitting.")
)

func cadvisorDisk(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, append(slices.Clone(cadvisorLabels), "device"), nil)
}

// hostStats is the client of the host's StatsService.
type hostStats struct {
	conn     grpc.ClientConnInterface
	statsLog *ratelog.Logger
}

// counters reads the kernel counters of the host and of pods. It returns nil if they are unavailable.
func (h *hostStats) counters(ctx context.Context, pods []*podUsage) *statspb.ReadCountersResponse {
	req := &statspb.ReadCountersRequest{}
	for _, p := range pods {
		if p.substituted {
			continue
		}
		if p.sandbox != nil && !p.sandbox.HostNetwork {
			req.SandboxIds = append(req.SandboxIds, p.sandbox.ID)
		}
		for _, c := range p.containers {
			req.ContainerIds = append(req.ContainerIds, c.ID)
		}
	}
	counters, err := statspb.NewStatsServiceClient(h.conn).ReadCounters(ctx, req)
	h.reportStatsError(grpcutil.ToNative(ctx, err))
	return counters
}

// reportStatsError logs the failure of a StatsService call. The scrape continues without that part.
func (h *hostStats) reportStatsError(err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		h.statsLog.Log(slog.LevelWarn, "Failed to get stats from the host", "error", err)
	}
}

// collectCgroup collects the counters of a container's cgroup. Like cAdvisor, it reports throttling only with a CPU limit.
func collectCgroup(ch chan<- prometheus.Metric, c containerUsage, counters *statspb.Container, at time.Time, labels []string) {
	seconds := func(nanoseconds uint64) float64 { return float64(nanoseconds) / float64(time.Second) }
	if c.Resources != nil && c.Resources.CPUQuota > 0 || counters.GetCpuPeriods() > 0 {
		send(ch, cadvisorPeriods, prometheus.CounterValue, float64(counters.GetCpuPeriods()), at, labels...)
		send(ch, cadvisorThrottledPeriods, prometheus.CounterValue, float64(counters.GetCpuThrottledPeriods()), at, labels...)
		send(ch, cadvisorThrottled, prometheus.CounterValue, seconds(counters.GetCpuThrottledNanoseconds()), at, labels...)
	}
	send(ch, cadvisorUser, prometheus.CounterValue, seconds(counters.GetCpuUserNanoseconds()), at, labels...)
	send(ch, cadvisorSystem, prometheus.CounterValue, seconds(counters.GetCpuSystemNanoseconds()), at, labels...)
	send(ch, cadvisorOOM, prometheus.CounterValue, float64(counters.GetOomKills()), at, labels...)
	send(ch, cadvisorCache, prometheus.GaugeValue, float64(counters.GetMemoryCacheBytes()), at, labels...)
	send(ch, cadvisorThreads, prometheus.GaugeValue, float64(counters.GetThreads()), at, labels...)
	collectDetails(ch, counters.GetDetails(), at, labels)
	if c.GetSwap().GetSwapUsageBytes() == nil {
		send(ch, cadvisorSwap, prometheus.GaugeValue, float64(counters.GetSwapBytes()), at, labels...)
	}
	for device, disk := range counters.GetDisks() {
		for desc, value := range map[*prometheus.Desc]uint64{
			cadvisorReads: disk.GetReads(), cadvisorWrites: disk.GetWrites(),
			cadvisorReadBytes: disk.GetReadBytes(), cadvisorWrittenBytes: disk.GetWrittenBytes(),
		} {
			send(ch, desc, prometheus.CounterValue, float64(value), at, append(slices.Clone(labels), device)...)
		}
	}
}

func collectDetails(ch chan<- prometheus.Metric, d *statspb.Details, at time.Time, labels []string) {
	send(ch, cadvisorFailcnt, prometheus.CounterValue, float64(d.GetMemoryFailures()), at, labels...)
	for desc, value := range map[*prometheus.Desc]uint64{
		cadvisorMaxMemory:    d.GetMemoryMaxUsageBytes(),
		cadvisorMappedFile:   d.GetMemoryMappedFileBytes(),
		cadvisorActiveFile:   d.GetMemoryActiveFileBytes(),
		cadvisorInactiveFile: d.GetMemoryInactiveFileBytes(),
		cadvisorKernelMemory: d.GetMemoryKernelBytes(),
		cadvisorProcesses:    d.GetProcesses(),
		cadvisorThreadsMax:   d.GetThreadsMax(),
	} {
		send(ch, desc, prometheus.GaugeValue, float64(value), at, labels...)
	}
}

// collectInterfaces collects the counters of network interfaces.
func collectInterfaces(ch chan<- prometheus.Metric, interfaces []*statspb.Interface, at time.Time, labels []string) {
	for _, i := range interfaces {
		in, out := i.GetReceived(), i.GetTransmitted()
		for desc, value := range map[*prometheus.Desc]uint64{
			cadvisorReceived: in.GetBytes(), cadvisorReceivedPackets: in.GetPackets(), cadvisorReceiveErr: in.GetErrors(), cadvisorReceiveDropped: in.GetDropped(),
			cadvisorSent: out.GetBytes(), cadvisorSentPackets: out.GetPackets(), cadvisorSendErr: out.GetErrors(), cadvisorSendDropped: out.GetDropped(),
		} {
			send(ch, desc, prometheus.CounterValue, float64(value), at, append(slices.Clone(labels), i.GetName())...)
		}
	}
}

// describeMachine adds the host's network and memory counters to the node's stats.
func describeMachine(n *stats.NodeStats, m *statspb.Machine, at metav1.Time) {
	if n.Memory != nil && m.GetMemoryUsageBytes() > 0 {
		n.Memory.UsageBytes, n.Memory.RSSBytes = new(m.GetMemoryUsageBytes()), new(m.GetMemoryRssBytes())
	}
	if len(m.GetInterfaces()) == 0 {
		return
	}
	n.Network = &stats.NetworkStats{Time: at}
	for index, i := range m.GetInterfaces() {
		in, out := i.GetReceived(), i.GetTransmitted()
		converted := stats.InterfaceStats{
			Name:     i.GetName(),
			RxBytes:  new(in.GetBytes()),
			RxErrors: new(in.GetErrors()),
			TxBytes:  new(out.GetBytes()),
			TxErrors: new(out.GetErrors()),
		}
		n.Network.Interfaces = append(n.Network.Interfaces, converted)
		if index == 0 || i.GetName() == m.GetDefaultInterface() {
			n.Network.InterfaceStats = converted
		}
	}
}
