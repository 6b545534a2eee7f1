// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stats

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/opencontainers/cgroups"
	"github.com/opencontainers/cgroups/fs"
	"github.com/opencontainers/cgroups/fs2"
	"github.com/opencontainers/cgroups/systemd"

	"github.com/tombolo-dev/tombolo/internal/protocol/statspb"
)

// cgroupCounters reads the cgroup with an OCI cgroupsPath. It returns nil if the cgroup does not exist.
func (s *Service) cgroupCounters(cgroupsPath string) *statspb.Container {
	mount, group := filepath.Join(s.SystemRoot, "sys/fs/cgroup"), cgroupDir(cgroupsPath)
	if group == "" {
		return nil
	}
	read, dir := readV1, filepath.Join(mount, "cpu", group)
	if exists(filepath.Join(mount, "cgroup.controllers")) {
		read, dir = readV2, filepath.Join(mount, group)
	}
	stats, oomKills := read(mount, group)
	if stats == nil {
		return nil
	}
	cpu, memory := stats.CpuStats, stats.MemoryStats
	return &statspb.Container{
		CpuPeriods:              cpu.ThrottlingData.Periods,
		CpuThrottledPeriods:     cpu.ThrottlingData.ThrottledPeriods,
		CpuThrottledNanoseconds: cpu.ThrottlingData.ThrottledTime,
		CpuUserNanoseconds:      cpu.CpuUsage.UsageInUsermode,
		CpuSystemNanoseconds:    cpu.CpuUsage.UsageInKernelmode,
		MemoryCacheBytes:        cmp.Or(memory.Stats["total_cache"], memory.Cache),
		SwapBytes:               swapBytes(&memory),
		OomKills:                oomKills,
		Threads:                 stats.PidsStats.Current,
		Disks:                   s.disks(stats.BlkioStats),
		Details:                 details(stats, dir),
	}
}

// swapBytes returns zero for cgroup v1 without swap accounting, where the library subtracts the memory usage from a missing total.
func swapBytes(memory *cgroups.MemoryStats) uint64 {
	if memory.SwapUsage.Usage < memory.Usage.Usage {
		return memory.Stats["total_swap"]
	}
	return cmp.Or(memory.Stats["total_swap"], memory.SwapOnlyUsage.Usage)
}

// details converts the stats of the cgroup in dir. The keys of memory.stat differ between cgroup v1 and v2.
func details(stats *cgroups.Stats, dir string) *statspb.Details {
	memory := stats.MemoryStats
	processes, _ := cgroups.GetPids(dir)
	return &statspb.Details{
		MemoryMaxUsageBytes:     memory.Usage.MaxUsage,
		MemoryFailures:          memory.Usage.Failcnt,
		MemoryMappedFileBytes:   cmp.Or(memory.Stats["total_mapped_file"], memory.Stats["file_mapped"]),
		MemoryActiveFileBytes:   cmp.Or(memory.Stats["total_active_file"], memory.Stats["active_file"]),
		MemoryInactiveFileBytes: cmp.Or(memory.Stats["total_inactive_file"], memory.Stats["inactive_file"]),
		MemoryKernelBytes:       cmp.Or(memory.KernelUsage.Usage, memory.Stats["kernel"]),
		Processes:               uint64(len(processes)),
		ThreadsMax:              stats.PidsStats.Limit,
	}
}

// cgroupDir converts an OCI cgroupsPath to a path below the cgroup mount, or to "" if its format is unknown.
func cgroupDir(cgroupsPath string) string {
	if filepath.IsAbs(cgroupsPath) {
		return filepath.Clean(cgroupsPath)
	}
	parts := strings.Split(cgroupsPath, ":")
	if len(parts) != 3 {
		return ""
	}
	slice, err := systemd.ExpandSlice(cmp.Or(parts[0], "system.slice"))
	if err != nil {
		return ""
	}
	return filepath.Join("/", slice, parts[1]+"-"+parts[2]+".scope")
}

// readV1 reads a cgroup v1 group. The counters of a controller that the host lacks stay zero.
func readV1(mount, group string) (stats *cgroups.Stats, oomKills uint64) {
	dir := func(controller string) string { return filepath.Join(mount, controller, group) }
	stats = cgroups.NewStats()
	if !exists(dir("cpu")) || (&fs.CpuGroup{}).GetStats(dir("cpu"), stats) != nil {
		return nil, 0
	}
	_ = (&fs.CpuacctGroup{}).GetStats(dir("cpuacct"), stats)
	_ = (&fs.MemoryGroup{}).GetStats(dir("memory"), stats)
	_ = (&fs.PidsGroup{}).GetStats(dir("pids"), stats)
	_ = (&fs.BlkioGroup{}).GetStats(dir("blkio"), stats)
	oomKills, _ = fs.OOMKillCount(dir("memory"))
	return stats, oomKills
}

// readV2 reads a cgroup v2 group. The counters of a controller that is not enabled stay zero.
func readV2(mount, group string) (stats *cgroups.Stats, oomKills uint64) {
	dir := filepath.Join(mount, group)
	manager, err := fs2.NewManager(&cgroups.Cgroup{}, dir)
	if err != nil {
		return nil, 0
	}
	stats, _ = manager.Stats(&cgroups.StatsOptions{Controllers: cgroups.CPU | cgroups.Memory | cgroups.Pids | cgroups.IO})
	oomKills, _ = fs2.OOMKillCount(dir)
	if !exists(dir) { // checked last, so that a cgroup that was just removed does not report counters of zero
		return nil, 0
	}
	return stats, oomKills
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// disks groups block I/O counters by device path.
func (s *Service) disks(io cgroups.BlkioStats) map[string]*statspb.Disk {
	out := map[string]*statspb.Disk{}
	disk := func(e cgroups.BlkioStatEntry) *statspb.Disk {
		name := fmt.Sprintf("%d:%d", e.Major, e.Minor)
		if target, err := os.Readlink(filepath.Join(s.SystemRoot, "sys/dev/block", name)); err == nil {
			name = "/dev/" + filepath.Base(target)
		}
		if out[name] == nil {
			out[name] = &statspb.Disk{}
		}
		return out[name]
	}
	for _, e := range io.IoServicedRecursive {
		switch e.Op {
		case "Read":
			disk(e).Reads = e.Value
		case "Write":
			disk(e).Writes = e.Value
		}
	}
	for _, e := range io.IoServiceBytesRecursive {
		switch e.Op {
		case "Read":
			disk(e).ReadBytes = e.Value
		case "Write":
			disk(e).WrittenBytes = e.Value
		}
	}
	return out
}
