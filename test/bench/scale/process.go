// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/prometheus/procfs"
)

// usage is the current resource usage of a process and its cumulative CPU time.
type usage struct {
	pss, anonymous, rss, peakRSS float64 // MiB
	cpu                          time.Duration
}

func readUsage(pid int) (usage, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return usage{}, fmt.Errorf("measuring a process: %w", err)
	}
	memory, err := process.ProcSMapsRollup()
	if err != nil {
		return usage{}, fmt.Errorf("measuring process %d: %w", pid, err)
	}
	status, err := process.NewStatus()
	if err != nil {
		return usage{}, fmt.Errorf("measuring process %d: %w", pid, err)
	}
	if min(memory.Pss, memory.Anonymous, memory.Rss, status.VmHWM) == 0 { // procfs returns 0 for a missing line
		return usage{}, fmt.Errorf("measuring process %d: the kernel reports no memory usage", pid)
	}
	cpu, err := readCPU(pid)
	if err != nil {
		return usage{}, err
	}
	return usage{
		pss:       mebibytes(memory.Pss),
		anonymous: mebibytes(memory.Anonymous),
		rss:       mebibytes(memory.Rss),
		peakRSS:   mebibytes(max(status.VmHWM, memory.Rss)), // the kernel updates VmHWM lazily
		cpu:       cpu,
	}, nil
}

func mebibytes(bytes uint64) float64 {
	return float64(bytes) / (1 << 20)
}

// readCPU adds up the run time of a process's threads. /proc/<pid>/stat counts in steps of 10 ms, too coarse for an idle process.
func readCPU(pid int) (total time.Duration, err error) {
	threads, err := procfs.AllThreads(pid)
	if err != nil {
		return 0, fmt.Errorf("measuring a process: %w", err)
	}
	measured := 0
	for _, thread := range threads {
		stat, err := thread.Schedstat()
		if _, unreadable := errors.AsType[*fs.PathError](err); unreadable {
			continue // the thread has exited
		}
		if err != nil {
			return 0, fmt.Errorf("measuring thread %d of process %d: %w", thread.PID, pid, err)
		}
		total += time.Duration(stat.RunningNanoseconds) //nolint:gosec // a CPU time is far below 292 years
		measured++
	}
	if measured == 0 {
		return 0, fmt.Errorf("measuring process %d: the kernel reports no schedstat", pid)
	}
	return total, nil
}
