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

	"github.com/prometheus/procfs"
)

// tick is the unit of times in /proc/<pid>/stat: on Linux always a hundredth of a second for user space.
const tick = 10 * time.Millisecond

// procDir is the mount point of a proc file system.
type procDir string

const systemProc procDir = procfs.DefaultMountPoint

func (d procDir) process(pid int) (procfs.Proc, error) {
	proc, err := procfs.NewFS(string(d))
	if err != nil {
		return procfs.Proc{}, err
	}
	return proc.Proc(pid)
}

// processUsage returns the CPU time of a process, excluding its children, and its RSS.
func processUsage(proc procDir, pid int) (cpu time.Duration, memory int64, err error) {
	process, err := proc.process(pid)
	if err != nil {
		return 0, 0, fmt.Errorf("measuring a process: %w", err)
	}
	stat, err := process.Stat()
	if err != nil {
		return 0, 0, fmt.Errorf("measuring process %d: %w", pid, err)
	}
	cpu = time.Duration(stat.UTime+stat.STime) * tick //nolint:gosec // a CPU time is far below 292 years
	return cpu, int64(stat.ResidentMemory()), nil
}

// familyPSS returns the PSS of a process and its children in bytes. A child that runs the same binary takes a share of the parent's
// pages, so the parent's PSS alone would be too low.
func familyPSS(proc procDir, pid int) (int64, error) {
	total, err := readPSS(proc, pid)
	if err != nil {
		return 0, err
	}
	children, err := readChildren(proc, pid)
	if err != nil {
		return 0, err
	}
	for _, child := range children {
		pss, _ := readPSS(proc, child) // the child may have exited
		total += pss
	}
	return total, nil
}

// readChildren reads the kernel's lists itself. With procfs, it would have to scan every process of the machine during a measurement.
func readChildren(proc procDir, pid int) (children []int, _ error) {
	lists, err := filepath.Glob(fmt.Sprintf("%s/%d/task/*/children", proc, pid))
	if err != nil || len(lists) == 0 {
		return nil, fmt.Errorf("measuring process %d: the kernel does not list its children", pid)
	}
	for _, list := range lists {
		data, _ := os.ReadFile(list) // the thread may have exited
		for field := range strings.FieldsSeq(string(data)) {
			child, err := strconv.Atoi(field)
			if err != nil {
				return nil, fmt.Errorf("reading %s: %w", list, err)
			}
			children = append(children, child)
		}
	}
	return children, nil
}

func readPSS(proc procDir, pid int) (int64, error) {
	process, err := proc.process(pid)
	if err != nil {
		return 0, fmt.Errorf("measuring a process: %w", err)
	}
	memory, err := process.ProcSMapsRollup()
	if err != nil {
		return 0, fmt.Errorf("reading the PSS of process %d: %w", pid, err)
	}
	if memory.Pss == 0 { // procfs returns 0 for a missing line
		return 0, fmt.Errorf("the kernel reports no PSS of process %d", pid)
	}
	return int64(memory.Pss), nil //nolint:gosec // a PSS is far below 8 EiB
}
