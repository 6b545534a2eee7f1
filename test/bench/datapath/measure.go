// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/test/bench/flow"
	"github.com/tombolo-dev/tombolo/test/bench/pods"
	"github.com/tombolo-dev/tombolo/test/bench/results"
)

const warmUpTime = 300 * time.Millisecond

// A path leads from a pod to a server's IP address.
type path struct {
	name string
	from pods.Pod
	to   string
	// ends are the PIDs of the processes that relay the traffic, by their place.
	ends map[string]int
	// linkBytes, if set, reads a counter of the bytes on the links.
	linkBytes func(context.Context) (int64, error)
	// workload, if set, is a paused pod that keeps its worker busy during each sample.
	workload *pods.Pod
}

// A sample is the result of one client on one path.
type sample struct {
	flow.Work
	// cpu is the CPU time of the path's ends, and machineCPU that of all processes and the kernel.
	cpu, machineCPU time.Duration
	linkBytes       int64
	// idle is the work of the same client just before the path's workload was resumed.
	idle flow.Work
	// local is the sample of the comparison's local path in the same round, or nil.
	local *sample
}

// machineCPUPerCount is in seconds.
func (s sample) machineCPUPerCount() float64 { return s.machineCPU.Seconds() / float64(s.Count) }

// A metric derives a row's value from a sample.
type metric struct {
	title  string
	value  func(sample) float64
	target results.Target
}

// A comparison applies one load to two paths in turn, and yields one row per metric.
type comparison struct {
	group, name string
	// prepare may be nil.
	prepare            func(context.Context) error
	load               load
	subject, reference path
	// local, if set, is a path without a tunnel, which each round samples too.
	local   *path
	metrics []metric
}

func (c comparison) measure(ctx context.Context, o *options) ([]row, error) {
	if c.prepare != nil {
		if err := c.prepare(ctx); err != nil {
			return nil, err
		}
	}
	paths := [2]path{c.subject, c.reference}
	for _, p := range paths {
		if err := p.warmUp(ctx, c.load); err != nil {
			return nil, fmt.Errorf("%s: %w", p.name, err)
		}
	}
	rows := make([]row, len(c.metrics))
	for i, m := range c.metrics {
		rows[i] = row{Title: m.title, Reference: c.reference.name, Target: m.target}
		if c.subject.linkBytes != nil {
			rows[i].Links = new(linkTraffic)
		}
	}
	for round := range o.rounds {
		var samples [2]sample
		for turn := range paths {
			i := (round + turn) % len(paths) // neither path is always first
			var err error
			if samples[i], err = paths[i].sample(ctx, c.load, o.duration); err != nil {
				return nil, fmt.Errorf("%s: %w", paths[i].name, err)
			}
		}
		if c.local != nil {
			local, err := c.local.sample(ctx, c.load, o.duration)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.local.name, err)
			}
			samples[0].local, samples[1].local = &local, &local
		}
		for i, m := range c.metrics {
			rows[i].Rounds = append(rows[i].Rounds, pair{Tombolo: m.value(samples[0]), Reference: m.value(samples[1])})
			if links := rows[i].Links; links != nil {
				links.Payload += samples[0].Count
				links.Tombolo += samples[0].linkBytes
				links.Reference += samples[1].linkBytes
			}
		}
	}
	if o.profiles != "" && len(c.subject.ends) > 0 {
		return rows, c.profile(ctx, o.profiles, o.duration)
	}
	return rows, nil
}

// execClient runs a client in the path's pod.
func (p path) execClient(ctx context.Context, l load, duration time.Duration) (work flow.Work, err error) {
	out, err := p.from.Exec(ctx, clientCommand, string(l), p.to, duration.String())
	if err != nil {
		return work, err
	}
	err = json.Unmarshal([]byte(out), &work)
	return work, err
}

func (p path) warmUp(ctx context.Context, l load) error {
	_, err := p.execClient(ctx, loadAwait, 0)
	if err == nil {
		_, err = p.execClient(ctx, l, warmUpTime)
	}
	return err
}

func (p path) sample(ctx context.Context, l load, duration time.Duration) (sample, error) {
	idle, err := p.sampleOnce(ctx, l, duration)
	if err != nil || p.workload == nil {
		return idle, err
	}
	if err := p.workload.Resume(ctx); err != nil {
		return sample{}, err
	}
	busy, err := p.sampleOnce(ctx, l, duration)
	busy.idle = idle.Work
	return busy, errors.Join(err, p.workload.Pause(ctx))
}

func (p path) sampleOnce(ctx context.Context, l load, duration time.Duration) (sample, error) {
	before, beforeErr := p.counters(ctx)
	work, err := p.execClient(ctx, l, duration)
	after, afterErr := p.counters(ctx)
	if err == nil && work.Count == 0 {
		err = errors.New("the client completed nothing: raise -duration")
	}
	return sample{
		Work:       work,
		cpu:        after.cpu - before.cpu,
		machineCPU: after.machineCPU - before.machineCPU,
		linkBytes:  after.linkBytes - before.linkBytes,
	}, errors.Join(beforeErr, err, afterErr)
}

// counters returns the current totals, as a sample without work.
func (p path) counters(ctx context.Context) (s sample, err error) {
	if s.machineCPU, err = machineCPUTime(); err != nil {
		return s, err
	}
	if s.cpu, err = p.cpuTime(); err == nil && p.linkBytes != nil {
		s.linkBytes, err = p.linkBytes(ctx)
	}
	return s, err
}

// machineCPUTime includes the kernel's work on packets, which no process is charged for.
func machineCPUTime() (time.Duration, error) {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return 0, err
	}
	stat, err := fs.Stat()
	cpu := stat.CPUTotal
	return time.Duration((cpu.User + cpu.Nice + cpu.System + cpu.IRQ + cpu.SoftIRQ) * float64(time.Second)), err
}

// cpuTime returns the user and system time of the path's ends.
func (p path) cpuTime() (total time.Duration, err error) {
	for end, pid := range p.ends {
		var t unix.Timespec
		clock := int32(^pid<<3 | 2) //nolint:gosec // a PID has at most 22 bits; this is the ID that clock_getcpuclockid(3) returns
		if err := unix.ClockGettime(clock, &t); err != nil {
			return 0, fmt.Errorf("reading the CPU time of the %s's process: %w", end, err)
		}
		total += time.Duration(t.Nano())
	}
	return total, nil
}

// profile writes <name>-<end>.perf for each relay of the subject. It uses perf, because tombolo host serves no pprof endpoint and much
// of the time is spent in the kernel.
func (c comparison) profile(ctx context.Context, dir string, duration time.Duration) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var group errgroup.Group
	for end, pid := range c.subject.ends {
		group.Go(func() error {
			out, err := exec.CommandContext(ctx, "perf", "record", "-g", "--freq=999", "--no-buildid-cache", "--pid="+strconv.Itoa(pid),
				"--output="+filepath.Join(dir, c.name+"-"+end+".perf"), "--", "sleep", fmt.Sprint(duration.Seconds()+1)).CombinedOutput()
			if err != nil {
				return fmt.Errorf("running perf: %w: %s", err, out)
			}
			return nil
		})
	}
	recorded := make(chan error, 1)
	go func() { recorded <- group.Wait() }()
	var err error
	for err == nil && len(recorded) == 0 { // perf can take seconds to start
		_, err = c.subject.sample(ctx, c.load, duration+time.Second)
	}
	return errors.Join(err, <-recorded)
}
