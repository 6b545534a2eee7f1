// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"
)

func TestBound(t *testing.T) {
	const boot, idle = time.Minute, 2 * time.Minute
	jobAt := func(arrival, duration time.Duration, pods, milliCPU int) job {
		return job{arrival: arrival * time.Minute, duration: duration * time.Minute, pods: pods, milliCPU: milliCPU}
	}
	for _, c := range []struct {
		name    string
		jobs    []job
		minutes float64
	}{
		{"no Jobs", nil, 0},
		{"one Job pays for the boot and the idle time", []job{jobAt(0, 5, 1, 500)}, 8},
		{"two halves share a machine", []job{jobAt(0, 5, 1, 2000), jobAt(0, 5, 1, 2000)}, 8},
		{"a Job follows another on its machine", []job{jobAt(0, 5, 1, 4000), jobAt(5, 5, 1, 4000)}, 13},
		{"a machine bridges a short gap", []job{jobAt(0, 5, 1, 500), jobAt(7, 5, 1, 500)}, 15},
		{"a long gap costs an idle time and a boot", []job{jobAt(0, 5, 1, 500), jobAt(60, 5, 1, 500)}, 16},
		{"a second machine exists only around each peak", []job{jobAt(0, 30, 1, 4000), jobAt(5, 1, 1, 500), jobAt(20, 1, 1, 500)}, 33 + 4 + 4},
		{"large pods do not share a machine", []job{jobAt(0, 5, 4, 3000)}, 4 * 8},
	} {
		if got := machineMinutes(leastMachines(c.jobs, boot, idle)); got != c.minutes {
			t.Errorf("%s: the bound is %g machine-minutes, want %g", c.name, got, c.minutes)
		}
	}
}
