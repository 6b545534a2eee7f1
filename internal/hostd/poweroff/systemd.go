// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poweroff

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

const (
	// scopeScript prints a line at SIGTERM, and exits when its standard input closes. The signal interrupts the first read.
	scopeScript = "trap echo TERM; read line; read line"
	// scopeTimeout is when systemd stops waiting for a host process that hangs. It exceeds the sum of this package's timeouts.
	scopeTimeout = 5 * time.Minute
	// queryTimeout bounds a query to systemd or to the runtime. Both are busy during a shutdown, and a failed query can cost data.
	queryTimeout = time.Minute
	// These properties of a unit say when it last became active, and when it last began to stop.
	enterProperty = "ActiveEnterTimestampMonotonic"
	exitProperty  = "ActiveExitTimestampMonotonic"
)

// OwnUnit returns the systemd unit of this process, or "" if the machine has no systemd or the process may not create units.
func OwnUnit() string {
	if _, err := os.Stat("/run/systemd/system"); err != nil || os.Geteuid() != 0 {
		return ""
	}
	cgroups, _ := os.ReadFile("/proc/self/cgroup")
	return unitOf(string(cgroups))
}

// unitOf returns the outermost service or scope in the content of /proc/PID/cgroup.
func unitOf(cgroups string) string {
	for line := range strings.Lines(cgroups) {
		if !strings.HasPrefix(line, "0::") && !strings.Contains(line, ":name=systemd:") {
			continue
		}
		for name := range strings.SplitSeq(strings.TrimSpace(line), "/") {
			if strings.HasSuffix(name, ".service") || strings.HasSuffix(name, ".scope") {
				return name
			}
		}
	}
	return ""
}

// scopeArguments returns the arguments of systemd-run for a scope that stops before unit.
func scopeArguments(unit string) []string {
	needed := []string{
		unit, hostservice.ContainerdUnit, hostservice.SystemContainerdUnit, "dbus.service", "network.target",
		"remote-fs.target", // systemd orders every NFS mount before it
	}
	return []string{
		"--scope", "--quiet", "--collect",
		"--unit=tombolo-shutdown-" + strings.ToLower(rand.Text()[:8]), // the previous scope may still be loaded
		"--description=Tombolo's containers and NFS shares",
		"--property=After=" + strings.Join(needed, " "),
		"--property=Before=" + hostservice.PoolUnit, // a host that leaves its pool is drained first
		fmt.Sprintf("--property=TimeoutStopSec=%.0f", scopeTimeout.Seconds()),
		"/bin/sh", "-c", scopeScript,
	}
}

// holdScope creates the scope, and calls stopping when systemd stops it. The scope lasts until that call returns or ctx is done.
func holdScope(ctx context.Context, unit string, stopping func(context.Context) error) error {
	cmd := exec.CommandContext(ctx, "systemd-run", scopeArguments(unit)...) //nolint:gosec // the unit is this process's own
	cmd.Dir = "/"
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	_, readErr := stdout.Read(make([]byte, 1))
	if readErr == nil {
		err = stopping(ctx)
	}
	stdin.Close()
	_ = cmd.Wait() // the script's last read always fails
	if readErr != nil {
		return fmt.Errorf("running systemd-run: %s: %s", cmd.ProcessState, bytes.TrimSpace(stderr.Bytes()))
	}
	return err
}

// shutdownJobs returns the words of systemd's job list, which include the units that it is stopping. It fails unless the machine is
// shutting down, because the owner can also stop the scope.
func shutdownJobs(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	output, err := exec.CommandContext(ctx, "systemctl", "list-jobs", "--full", "--no-legend").Output()
	if err != nil {
		return nil, fmt.Errorf("listing systemd's jobs: %w", err)
	}
	jobs := strings.Fields(string(output))
	if !slices.Contains(jobs, "shutdown.target") {
		return nil, errors.New("the scope was stopped, but the machine is not shutting down")
	}
	return jobs, nil
}

// shutdownStart returns when the shutdown began. systemd can signal the scope much later, because it first waits for the pool's unit. It
// stops multi-user.target before that unit.
func (h *Handler) shutdownStart(ctx context.Context, signaled time.Time) time.Time {
	output, err := exec.CommandContext(ctx, "systemctl", "show", "--property="+enterProperty+","+exitProperty, "multi-user.target").Output()
	if err != nil {
		h.opts.Logger.Warn("Failed to get the start time of the shutdown", "error", err)
		return signaled
	}
	entered, exited := monotonicProperty(string(output), enterProperty), monotonicProperty(string(output), exitProperty)
	var uptime unix.Timespec
	if exited <= entered || unix.ClockGettime(unix.CLOCK_MONOTONIC, &uptime) != nil { // the target is still active, or never was
		return signaled
	}
	if stopped := h.opts.Clock.Now().Add(exited - time.Duration(uptime.Nano())); stopped.Before(signaled) {
		return stopped
	}
	return signaled
}

// monotonicProperty returns a timestamp in the output of systemctl show as the time since the boot, or 0 if it is missing.
func monotonicProperty(output, name string) time.Duration {
	for line := range strings.FieldsSeq(output) {
		if value, ok := strings.CutPrefix(line, name+"="); ok {
			microseconds, _ := strconv.ParseInt(value, 10, 64)
			return time.Duration(microseconds) * time.Microsecond
		}
	}
	return 0
}
