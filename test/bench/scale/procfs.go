// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// tick is the unit of the times in /proc/<pid>/stat.
const tick = 10 * time.Millisecond

var errNoProcess = errors.New("no process runs")

// podProcess returns the process of a pod with one container.
func podProcess(host *testbed.Host, pod string) (int, error) {
	pids, err := host.PIDs()
	if err != nil {
		return 0, err
	}
	for _, pid := range pids {
		environment, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // the process may have exited
		if slices.Contains(strings.Split(string(environment), "\x00"), "HOSTNAME="+pod) {
			return pid, nil
		}
	}
	return 0, fmt.Errorf("pod %s: %w", pod, errNoProcess)
}

// readTreeCPU returns the CPU time of some processes and of their children, running or not.
func readTreeCPU(pids ...int) (total time.Duration, _ error) {
	all, err := procfs.AllProcs()
	if err != nil {
		return 0, err
	}
	found := 0
	for _, process := range all {
		stat, err := process.Stat()
		if err != nil {
			continue // the process has exited
		}
		if slices.Contains(pids, stat.PID) {
			found++
		} else if !slices.Contains(pids, stat.PPID) {
			continue
		}
		total += tick * time.Duration(int(stat.UTime+stat.STime)+stat.CUTime+stat.CSTime)
	}
	if found != len(pids) {
		return 0, fmt.Errorf("measuring the processes %v: one has exited", pids)
	}
	return total, nil
}

// readAge returns the time since a process was forked.
func readAge(pid int) (time.Duration, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	stat, statErr := process.Stat()
	var uptime unix.Timespec
	clockErr := unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime)
	return time.Duration(uptime.Nano()) - tick*time.Duration(stat.Starttime), errors.Join(statErr, clockErr) //nolint:gosec // an uptime
}

// readInterfaceBytes returns the traffic of eth0 in the network namespace of a process, in both directions.
func readInterfaceBytes(pid int) (uint64, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	devices, err := process.NetDev()
	return devices["eth0"].RxBytes + devices["eth0"].TxBytes, err
}

var inactiveFile = regexp.MustCompile(`(?m)^inactive_file (\d+)$`)

// readWorkingSet returns the working set of a process's container in MiB, as the kubelet defines it.
func readWorkingSet(pid int) (float64, error) {
	dir, file := fmt.Sprintf("/proc/%d/root/sys/fs/cgroup/", pid), "memory.current"
	if _, err := os.Stat(dir + file); err != nil {
		dir, file = dir+"memory/", "memory.usage_in_bytes" // cgroup v1
	}
	usage, usageErr := os.ReadFile(dir + file)
	stat, statErr := os.ReadFile(dir + "memory.stat")
	if err := errors.Join(usageErr, statErr); err != nil {
		return 0, err
	}
	match := inactiveFile.FindSubmatch(stat)
	if match == nil {
		return 0, fmt.Errorf("%smemory.stat lacks inactive_file", dir)
	}
	used, usedErr := strconv.ParseUint(strings.TrimSpace(string(usage)), 10, 64)
	inactive, inactiveErr := strconv.ParseUint(string(match[1]), 10, 64)
	return mebibytes(used - min(used, inactive)), errors.Join(usedErr, inactiveErr)
}

// socketLine captures the local address, the process and the received bytes in a line of ss.
var socketLine = regexp.MustCompile(`(?m)^\S+ +\d+ +\d+ +(\S+) .*pid=(\d+),.* bytes_received:(\d+)`)

// parseReceived returns the bytes that each socket of a process has received, by local address.
func parseReceived(sockets string, pid int) map[string]int64 {
	received := map[string]int64{}
	for _, match := range socketLine.FindAllStringSubmatch(sockets, -1) {
		if match[2] == strconv.Itoa(pid) {
			received[match[1]], _ = strconv.ParseInt(match[3], 10, 64) // it has only digits
		}
	}
	return received
}
