// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

const (
	metricsPort        = 8472
	gatewayMetricsPort = 8474

	// A process may exceed its baseline by these margins, which cover timers, pooled connections and the capacity of maps.
	goroutineMargin = 10
	fileMargin      = 5
	heapMargin      = 3 << 20
)

// usage is what an idle process holds.
type usage struct{ goroutines, files, heap int64 }

func (u usage) String() string {
	return fmt.Sprintf("%d goroutines, %d file descriptors and %.1f MiB of heap", u.goroutines, u.files, float64(u.heap)/(1<<20))
}

// leaks compares the usage of a process with its baseline.
func (u usage) leaks(name string, baseline usage) (found []violation) {
	for c, excess := range map[check]bool{
		checkGoroutines: u.goroutines > baseline.goroutines+goroutineMargin,
		checkFiles:      u.files > baseline.files+fileMargin,
		checkHeap:       u.heap > baseline.heap+heapMargin,
	} {
		if excess {
			found = append(found, violated(c, "%s has %s; after the warm-up it had %s", name, u, baseline))
		}
	}
	return found
}

// measureUsage returns the usage of each process that serves metrics, by name.
func (r *run) measureUsage(ctx context.Context) (map[string]usage, error) {
	processes, err := r.processes(roleNode, roleHost, roleGateway, roleAutoscaler)
	if err != nil {
		return nil, err
	}
	// Both pools' node pods, the edge hosts, the gateways and the autoscaler.
	if want := 3*poolSize + len(r.workers) + 1; len(processes) < want {
		return nil, fmt.Errorf("%d processes run, want %d", len(processes), want)
	}
	all := map[string]usage{}
	for _, p := range processes {
		if all[p.name], err = r.usageOf(ctx, p); err != nil {
			return nil, fmt.Errorf("reading the metrics of %s: %w", p.name, err)
		}
	}
	return all, nil
}

// usageOf returns the minimum of each value over the scrapes of two garbage collections. The scrapes' own garbage triggers them, and
// the second one empties the sync.Pools, so the smallest heap is the live one.
func (r *run) usageOf(ctx context.Context, p process) (usage, error) {
	port := metricsPort
	if p.role == roleGateway {
		port = gatewayMetricsPort
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	least, last := usage{math.MaxInt64, math.MaxInt64, math.MaxInt64}, int64(math.MaxInt64)
	for {
		text, err := r.cluster.Command(ctx, "nsenter", "--net", "--target", strconv.Itoa(p.pid),
			"busybox", "wget", "-Y", "off", "-q", "-O", "-", fmt.Sprintf("http://127.0.0.1:%d/metrics", port)).Output()
		if err != nil {
			return usage{}, err
		}
		value := func(name string) int64 {
			v, missing := metricValue(string(text), name)
			err = errors.Join(err, missing)
			return v
		}
		least = usage{
			goroutines: min(least.goroutines, value("go_goroutines")),
			files:      min(least.files, value("process_open_fds")),
			heap:       min(least.heap, value("go_memstats_heap_alloc_bytes")),
		}
		collections := value("go_gc_duration_seconds_count")
		if last = min(last, collections+2); err != nil || collections >= last {
			return least, err
		}
	}
}

// metricValue returns the value of a metric without labels.
func metricValue(text, name string) (int64, error) {
	_, rest, found := strings.Cut(text, "\n"+name+" ")
	if !found {
		return 0, fmt.Errorf("the metric %s is missing", name)
	}
	line, _, _ := strings.Cut(rest, "\n")
	value, err := strconv.ParseFloat(line, 64)
	return int64(value), err
}

// checkLeaks waits until every process has returned to its baseline.
func (r *run) checkLeaks(ctx context.Context, baselines map[string]usage) error {
	var (
		found []violation
		now   map[string]usage
	)
	err := await(ctx, r.limit, func() (err error) {
		found = nil
		if now, err = r.measureUsage(ctx); err != nil {
			return err
		}
		for name, baseline := range baselines {
			u, running := now[name]
			if !running {
				return fmt.Errorf("%s is not running", name)
			}
			found = append(found, u.leaks(name, baseline)...)
		}
		if len(found) > 0 {
			return errors.New("a process exceeds its baseline")
		}
		return nil
	})
	for name, u := range now {
		r.report.logf("%s: %s; after the warm-up, %s", name, u, baselines[name])
	}
	if r.report.add(found...); len(found) > 0 {
		return nil
	}
	return err
}
