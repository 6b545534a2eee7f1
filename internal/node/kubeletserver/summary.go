// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	stats "k8s.io/kubelet/pkg/apis/stats/v1alpha1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// summaryHandler serves /stats/summary.
type summaryHandler struct {
	o        *Options
	reader   *usageReader
	host     *hostStats
	cache    *storageCache
	started  time.Time
	nodeRate nodeRate
}

// serveSummary serves the kubelet's Summary API (/stats/summary).
func (h *summaryHandler) serveSummary(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), h.o.CallTimeout)
	defer cancel()
	pods, err := h.reader.usage(ctx)
	if err != nil {
		writeText(w, http.StatusInternalServerError, "getting container stats from the host: "+err.Error())
		return
	}
	facts := h.o.Facts()
	summary := stats.Summary{
		Node: stats.NodeStats{NodeName: h.o.NodeName, StartTime: metav1.NewTime(h.nodeStart(facts))},
		Pods: []stats.PodStats{},
	}
	if facts != nil {
		h.describeNode(&summary.Node, facts)
	}
	describeMachine(&summary.Node, h.host.counters(ctx, nil).GetMachine(), metav1.NewTime(h.o.Clock.Now()))
	for _, p := range pods {
		summary.Pods = append(summary.Pods, h.podStats(p, facts.Filesystem(host.ImageFS)))
	}
	if r.URL.Query().Get("only_cpu_and_memory") == "true" {
		cpuAndMemory(&summary)
	} else {
		storage := h.cache.storage(ctx)
		for i, p := range pods {
			if measured := storage[p.uid]; measured != nil {
				measured.describe(&summary.Pods[i], facts.Filesystem(host.NodeFS))
			}
		}
	}
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(summary); err != nil {
		h.o.Logger.Debug("Failed to write the stats summary", "error", err)
	}
}

// nodeStart returns the host's boot time by the local clock, or the server's start time if the boot time is unknown.
func (h *summaryHandler) nodeStart(f *host.Facts) time.Time {
	if f == nil || f.BootedAt.IsZero() {
		return h.started
	}
	return h.reader.localTime(f.BootedAt).Round(time.Second)
}

func (h *summaryHandler) describeNode(n *stats.NodeStats, f *host.Facts) {
	cpu, workingSet, taken := h.reader.nodeUsage()
	at := metav1.NewTime(taken)
	if cpu > 0 {
		n.CPU = &stats.CPUStats{Time: at, UsageCoreNanoSeconds: new(uint64(cpu)), UsageNanoCores: h.nodeRate.update(f)}
	}
	n.Memory = &stats.MemoryStats{Time: at, AvailableBytes: &f.MemoryAvailable, WorkingSetBytes: &workingSet}
	n.Fs = fsStats(f.Filesystem(host.NodeFS), at)
	if images := fsStats(f.Filesystem(host.ImageFS), at); images != nil {
		images.UsedBytes, images.InodesUsed = nil, nil // the share used by images is unknown
		n.Runtime = &stats.RuntimeStats{ImageFs: images, ContainerFs: images}
	}
	n.Rlimit = &stats.RlimitStats{Time: at, MaxPID: new(int64(f.PIDMax)), NumOfRunningProcesses: new(int64(f.PIDsRunning))} //nolint:gosec // Linux has at most 2^22 PIDs
}

func (h *summaryHandler) podStats(p *podUsage, images *host.Filesystem) stats.PodStats {
	at := metav1.NewTime(h.reader.localTime(p.at()))
	out := stats.PodStats{
		PodRef:    stats.PodReference{Name: p.name, Namespace: p.namespace, UID: string(p.uid)},
		StartTime: metav1.NewTime(p.created),
		CPU:       cpuStats(p.cpu(), at),
		Memory:    memoryStats(p.podLevel.GetMemory(), at),
		IO:        ioStats(p.podLevel.GetIo(), at),
		Network:   h.networkStats(p.podLevel.GetNetwork()),
	}
	out.Memory.WorkingSetBytes = new(p.memory())
	if available := p.podLevel.GetMemory().GetAvailableBytes(); available.GetValue() > 0 { // containerd reports 0 without a limit
		out.Memory.AvailableBytes = value(available)
	}
	if count := value(p.podLevel.GetProcess().GetProcessCount()); count != nil {
		out.ProcessStats = &stats.ProcessStats{ProcessCount: count}
	}
	for _, c := range p.containers {
		out.Containers = append(out.Containers, h.containerStats(c, images))
	}
	return out
}

func cpuStats(cpu *runtimeapi.CpuUsage, at metav1.Time) *stats.CPUStats {
	return &stats.CPUStats{
		Time:                 at,
		UsageCoreNanoSeconds: value(cpu.GetUsageCoreNanoSeconds()),
		UsageNanoCores:       value(cpu.GetUsageNanoCores()),
		PSI:                  pressure(cpu.GetPsi()),
	}
}

func memoryStats(memory *runtimeapi.MemoryUsage, at metav1.Time) *stats.MemoryStats {
	return &stats.MemoryStats{
		Time:            at,
		WorkingSetBytes: value(memory.GetWorkingSetBytes()),
		UsageBytes:      value(memory.GetUsageBytes()),
		RSSBytes:        value(memory.GetRssBytes()),
		PageFaults:      value(memory.GetPageFaults()),
		MajorPageFaults: value(memory.GetMajorPageFaults()),
		PSI:             pressure(memory.GetPsi()),
	}
}

func ioStats(io *runtimeapi.IoUsage, at metav1.Time) *stats.IOStats {
	if io.GetPsi() == nil {
		return nil
	}
	return &stats.IOStats{Time: at, PSI: pressure(io.GetPsi())}
}

// pressure converts pressure stall information (PSI). It returns nil if the kernel does not provide PSI.
func pressure(psi *runtimeapi.PsiStats) *stats.PSIStats {
	if psi == nil {
		return nil
	}
	data := func(d *runtimeapi.PsiData) stats.PSIData {
		return stats.PSIData{Total: d.GetTotal(), Avg10: d.GetAvg10(), Avg60: d.GetAvg60(), Avg300: d.GetAvg300()}
	}
	return &stats.PSIStats{Full: data(psi.GetFull()), Some: data(psi.GetSome())}
}

func (h *summaryHandler) containerStats(c containerUsage, images *host.Filesystem) stats.ContainerStats {
	at := metav1.NewTime(h.reader.localTime(c.at()))
	out := stats.ContainerStats{
		Name: c.Name, StartTime: metav1.NewTime(c.started),
		CPU: cpuStats(c.GetCpu(), at), Memory: memoryStats(c.GetMemory(), at), IO: ioStats(c.GetIo(), at),
	}
	if c.Resources != nil && c.Resources.MemoryLimitBytes > 0 {
		out.Memory.AvailableBytes = value(c.GetMemory().GetAvailableBytes())
	}
	if swap := c.GetSwap(); swap.GetSwapUsageBytes() != nil {
		out.Swap = &stats.SwapStats{Time: at, SwapUsageBytes: value(swap.GetSwapUsageBytes()), SwapAvailableBytes: value(swap.GetSwapAvailableBytes())}
	}
	if layer := c.GetWritableLayer(); layer != nil {
		out.Rootfs = fsStats(images, metav1.NewTime(h.reader.localTime(time.Unix(0, layer.GetTimestamp()))))
		if out.Rootfs == nil {
			out.Rootfs = &stats.FsStats{Time: at}
		}
		out.Rootfs.UsedBytes, out.Rootfs.InodesUsed = value(layer.GetUsedBytes()), value(layer.GetInodesUsed())
	}
	return out
}

func (h *summaryHandler) networkStats(n *runtimeapi.NetworkUsage) *stats.NetworkStats {
	if n == nil {
		return nil
	}
	out := &stats.NetworkStats{Time: metav1.NewTime(h.reader.localTime(time.Unix(0, n.GetTimestamp())))}
	if n.GetDefaultInterface() != nil {
		out.InterfaceStats = interfaceStats(n.GetDefaultInterface())
	}
	for _, i := range n.GetInterfaces() {
		out.Interfaces = append(out.Interfaces, interfaceStats(i))
	}
	return out
}

func interfaceStats(i *runtimeapi.NetworkInterfaceUsage) stats.InterfaceStats {
	return stats.InterfaceStats{
		Name: i.GetName(), RxBytes: value(i.GetRxBytes()), RxErrors: value(i.GetRxErrors()),
		TxBytes: value(i.GetTxBytes()), TxErrors: value(i.GetTxErrors()),
	}
}

func cpuAndMemory(s *stats.Summary) {
	n := s.Node
	s.Node = stats.NodeStats{NodeName: n.NodeName, StartTime: n.StartTime, CPU: n.CPU, Memory: n.Memory}
	for i, p := range s.Pods {
		for j, c := range p.Containers {
			p.Containers[j] = stats.ContainerStats{Name: c.Name, StartTime: c.StartTime, CPU: c.CPU, Memory: c.Memory}
		}
		s.Pods[i] = stats.PodStats{PodRef: p.PodRef, StartTime: p.StartTime, Containers: p.Containers, CPU: p.CPU, Memory: p.Memory}
	}
}

func fsStats(f *host.Filesystem, at metav1.Time) *stats.FsStats {
	if f == nil {
		return nil
	}
	return &stats.FsStats{
		Time: at, CapacityBytes: &f.CapacityBytes, AvailableBytes: &f.AvailableBytes, UsedBytes: new(f.CapacityBytes - f.AvailableBytes),
		Inodes: &f.Inodes, InodesFree: &f.InodesAvailable, InodesUsed: new(f.Inodes - f.InodesAvailable),
	}
}

// value converts an optional CRI integer, returning nil if the runtime omitted it.
func value(v *runtimeapi.UInt64Value) *uint64 {
	if v == nil {
		return nil
	}
	return &v.Value
}

// nodeRate derives the host's CPU usage rate from its cumulative CPU time. The zero value is ready and safe for concurrent use.
type nodeRate struct {
	mu        sync.Mutex
	cpu       time.Duration
	at        time.Time
	nanoCores *uint64
}

// update returns the CPU usage in nanocores between f and the previous sample, or nil if there is no usable previous sample.
func (r *nodeRate) update(f *host.Facts) *uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	took, used := f.Clock.Sub(r.at), f.CPUTime-r.cpu
	if took == 0 {
		return r.nanoCores
	}
	known := !r.at.IsZero()
	r.at, r.cpu, r.nanoCores = f.Clock, f.CPUTime, nil
	if known && took > 0 && used >= 0 { // skip the sample if the clock was set back or the host rebooted
		r.nanoCores = new(uint64(used.Seconds() / took.Seconds() * 1e9))
	}
	return r.nanoCores
}
