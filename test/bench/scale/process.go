// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// usage is the current resource usage of a process and its cumulative CPU time.
type usage struct {
	pss, anonymous, rss, peakRSS float64 // MiB
	cpu                          time.Duration
}

func readUsage(pid int) (u usage, err error) {
	var text strings.Builder
	for _, name := range []string{"smaps_rollup", "status"} {
		data, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, name))
		if err != nil {
			return u, fmt.Errorf("measuring a process: %w", err)
		}
		text.Write(data)
	}
	for key, to := range map[string]*float64{"Pss": &u.pss, "Anonymous": &u.anonymous, "Rss": &u.rss, "VmHWM": &u.peakRSS} {
		if *to, err = mebibytes(text.String(), key); err != nil {
			return u, fmt.Errorf("measuring process %d: %w", pid, err)
		}
	}
	u.cpu, err = readCPU(pid)
	return u, err
}

// mebibytes returns the value of a line such as "Pss: 2048 kB".
func mebibytes(text, key string) (float64, error) {
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) == 3 && fields[0] == key+":" {
			kib, err := strconv.ParseFloat(fields[1], 64)
			return kib / 1024, err
		}
	}
	return 0, fmt.Errorf("found no line %q", key)
}

// readCPU adds up the run time of a process's threads. /proc/<pid>/stat counts in steps of 10 ms, too coarse for an idle process.
func readCPU(pid int) (total time.Duration, err error) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	if err != nil || len(threads) == 0 {
		return 0, fmt.Errorf("measuring process %d: the kernel reports no schedstat", pid)
	}
	for _, thread := range threads {
		data, err := os.ReadFile(thread)
		if err != nil {
			continue // the thread has exited
		}
		var nanoseconds int64
		if _, err := fmt.Sscan(string(data), &nanoseconds); err != nil {
			return 0, fmt.Errorf("reading %s: %w", thread, err)
		}
		total += time.Duration(nanoseconds)
	}
	return total, nil
}
