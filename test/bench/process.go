// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"time"
)

// tick is the unit of times in /proc/<pid>/stat: on Linux always a hundredth of a second for user space.
const tick = 10 * time.Millisecond

// processUsage returns the CPU time of a process, excluding its children, and its RSS.
func processUsage(pid int) (cpu time.Duration, memory int64, err error) {
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, 0, fmt.Errorf("measuring a process: %w", err)
	}
	return parseStat(string(data), int64(os.Getpagesize()))
}

// parseStat reads a line of /proc/<pid>/stat.
func parseStat(line string, pageSize int64) (cpu time.Duration, memory int64, err error) {
	// The second field is the command name in parentheses, which may contain spaces and parentheses.
	i := strings.LastIndexByte(line, ')')
	fields := strings.Fields(line[i+1:])
	const user, system, resident = 11, 12, 21 // counted from the third field
	if i < 0 || len(fields) <= resident {
		return 0, 0, fmt.Errorf("measuring a process: %q is no line of /proc/<pid>/stat", line)
	}
	var numbers [3]int64
	for i, field := range []int{user, system, resident} {
		if numbers[i], err = strconv.ParseInt(fields[field], 10, 64); err != nil {
			return 0, 0, fmt.Errorf("measuring a process: %w", err)
		}
	}
	return time.Duration(numbers[0]+numbers[1]) * tick, numbers[2] * pageSize, nil
}

// familyPSS returns the PSS of a process and its children in bytes. A child that runs the same binary takes a share of the parent's
// pages, so the parent's PSS alone would be too low. proc is the /proc file system.
func familyPSS(proc fs.FS, pid int) (int64, error) {
	total, err := readPSS(proc, strconv.Itoa(pid))
	if err != nil {
		return 0, err
	}
	lists, err := fs.Glob(proc, fmt.Sprintf("%d/task/*/children", pid))
	if err != nil || len(lists) == 0 {
		return 0, fmt.Errorf("measuring process %d: the kernel does not list its children", pid)
	}
	for _, list := range lists {
		children, _ := fs.ReadFile(proc, list) // the thread may have exited
		for child := range strings.FieldsSeq(string(children)) {
			pss, _ := readPSS(proc, child) // the child may have exited
			total += pss
		}
	}
	return total, nil
}

func readPSS(proc fs.FS, pid string) (int64, error) {
	data, err := fs.ReadFile(proc, pid+"/smaps_rollup")
	if err != nil {
		return 0, fmt.Errorf("measuring a process: %w", err)
	}
	_, rest, _ := strings.Cut(string(data), "\nPss:")
	var kibibytes int64
	if _, err := fmt.Sscan(rest, &kibibytes); err != nil {
		return 0, fmt.Errorf("reading the PSS of process %s: %w", pid, err)
	}
	return kibibytes << 10, nil
}
