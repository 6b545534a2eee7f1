// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// maxRunning is how many suites may run at the same time.
const maxRunning = 2

// A window is the condition for the start of a further suite: the CPUs were idle for the share minIdle of the last seconds.
type window struct {
	seconds int
	minIdle float64
}

var (
	// On busy CPUs, a further suite would only slow down the other one, and most suites have shorter lulls than fullWindow.
	fullWindow = window{seconds: 30, minIdle: 0.35}
	// The suites of the quick tests are too short to wait for a lull, so only steal holds them back.
	quickWindow = window{seconds: 3}
)

// runSuites first runs each suite that needs the machine alone, and then those that may share it. newWatcher returns a function that
// may block to take a sample.
func runSuites(suites []framework.Suite, newWatcher func() (hasRoom func() bool), run func(framework.Suite) result) []result {
	results := make([]result, len(suites))
	for i, suite := range suites {
		if suite.Alone {
			results[i] = run(suite)
		}
	}
	var together sync.WaitGroup
	var running atomic.Int32
	for i, suite := range suites {
		if suite.Alone {
			continue
		}
		// Older samples would not include the suite that has just started.
		hasRoom := newWatcher()
		for running.Load() > 0 {
			if hasRoom() && running.Load() < maxRunning {
				break
			}
		}
		running.Add(1)
		together.Go(func() {
			defer running.Add(-1)
			results[i] = run(suite)
		})
	}
	together.Wait()
	return results
}

// isolateHeavy lets each heavy suite run alone. The idleWatcher would start another suite during its quiet start, and both would then starve.
func isolateHeavy(suites []framework.Suite) {
	for i := range suites {
		if suites[i].Heavy {
			suites[i].Alone = true
		}
	}
}

// An idleWatcher has the samples of its window.
type idleWatcher struct {
	window  window
	samples []cpuTimes
}

// hasRoom takes a sample after one second.
func (w *idleWatcher) hasRoom() bool {
	time.Sleep(time.Second)
	return w.add(readCPUTimes())
}

// add reports whether the CPUs have been idle enough, and whether the hypervisor has left them to this machine.
func (w *idleWatcher) add(now cpuTimes) bool {
	w.samples = append(w.samples, now)
	if len(w.samples) <= w.window.seconds {
		return false
	}
	idle, steal := now.sharesSince(w.samples[0])
	w.samples = w.samples[1:]
	return idle >= w.window.minIdle && steal <= highSteal
}
