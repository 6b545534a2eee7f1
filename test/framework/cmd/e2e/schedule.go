// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

const (
	// maxRunning is how many suites may run at the same time.
	maxRunning = 3
	// A further suite starts once the CPUs have been idle for idleShare of idleWindow. On busy CPUs, it would only slow down the others.
	idleWindow = 10 * time.Second
	idleShare  = 0.35
)

// runSuites runs the suites that may share the machine, and then each of the others alone. hasRoom may block to take a sample.
func runSuites(suites []framework.Suite, hasRoom func() bool, run func(framework.Suite) result) []result {
	results := make([]result, len(suites))
	var together sync.WaitGroup
	var running atomic.Int32
	for i, suite := range suites {
		if suite.Alone {
			continue
		}
		for admitted := running.Load() == 0; !admitted; {
			room := hasRoom()
			admitted = running.Load() == 0 || room && running.Load() < maxRunning
		}
		running.Add(1)
		together.Go(func() {
			defer running.Add(-1)
			results[i] = run(suite)
		})
	}
	together.Wait()
	for i, suite := range suites {
		if suite.Alone {
			results[i] = run(suite)
		}
	}
	return results
}

// cpusAreIdle watches the CPUs for idleWindow. If it cannot read their times, the suites run one at a time.
func cpusAreIdle() bool {
	idleBefore, totalBefore := cpuTimes()
	time.Sleep(idleWindow)
	idle, total := cpuTimes()
	return idle-idleBefore > idleShare*(total-totalBefore)
}

// cpuTimes returns the CPU time since the boot, and its idle part.
func cpuTimes() (unused, total float64) {
	text, _ := os.ReadFile("/proc/stat")
	var user, nice, system, idle, ioWait, irq, softIRQ float64
	if _, err := fmt.Sscanf(string(text), "cpu %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &ioWait, &irq, &softIRQ); err != nil {
		return 0, 0
	}
	return idle + ioWait, user + nice + system + idle + ioWait + irq + softIRQ
}
