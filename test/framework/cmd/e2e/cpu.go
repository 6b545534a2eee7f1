// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"
)

// highSteal is the share of the CPU time above which the hypervisor's steal can explain a failure.
const highSteal = 0.10

// cpuTimes has the CPU time since the boot, its idle part, and the part that the hypervisor gave to other machines.
type cpuTimes struct{ idle, steal, total float64 }

// readCPUTimes returns zero if it cannot read the times. The long suites then run one at a time, and no test is retried.
func readCPUTimes() cpuTimes {
	text, _ := os.ReadFile("/proc/stat")
	return parseCPUTimes(string(text))
}

func parseCPUTimes(stat string) cpuTimes {
	var user, nice, system, idle, ioWait, irq, softIRQ, steal float64
	if _, err := fmt.Sscanf(stat, "cpu %f %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &ioWait, &irq, &softIRQ, &steal); err != nil {
		return cpuTimes{}
	}
	return cpuTimes{idle: idle + ioWait, steal: steal, total: user + nice + system + idle + ioWait + irq + softIRQ + steal}
}

// sharesSince returns the idle and the stolen share of the CPU time between two samples.
func (now cpuTimes) sharesSince(before cpuTimes) (idle, steal float64) {
	total := now.total - before.total
	if total <= 0 {
		return 0, 0
	}
	return (now.idle - before.idle) / total, (now.steal - before.steal) / total
}

// A cpuHistory has samples in the order of their time. It is safe for concurrent use.
type cpuHistory struct {
	mu      sync.Mutex
	samples []cpuSample
}

type cpuSample struct {
	at time.Time
	cpuTimes
}

// recordCPU takes one sample per second until stop is called.
func recordCPU() (history *cpuHistory, stop func()) {
	history = new(cpuHistory)
	ctx, cancel := context.WithCancel(context.Background())
	var recorder sync.WaitGroup
	recorder.Go(func() {
		ticks := time.Tick(time.Second)
		for {
			history.add(time.Now(), readCPUTimes())
			select {
			case <-ctx.Done():
				return
			case <-ticks:
			}
		}
	})
	return history, func() {
		cancel()
		recorder.Wait()
	}
}

func (h *cpuHistory) add(at time.Time, times cpuTimes) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.samples = append(h.samples, cpuSample{at, times})
}

// steal returns the stolen share of the CPU time between the samples that enclose an interval.
func (h *cpuHistory) steal(from, to time.Time) float64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	var first, last cpuTimes
	for i, sample := range h.samples {
		if i == 0 || !sample.at.After(from) {
			first = sample.cpuTimes
		}
		last = sample.cpuTimes
		if !sample.at.Before(to) {
			break
		}
	}
	_, steal := last.sharesSince(first)
	return steal
}
