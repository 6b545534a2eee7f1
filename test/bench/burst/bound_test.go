// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"
	"time"
)

func TestBounds(t *testing.T) {
	const boot, idle = time.Minute, 2 * time.Minute
	jobAt := func(arrival, duration time.Duration, pods, milliCPU int) job {
		return job{arrival: arrival * time.Minute, duration: duration * time.Minute, pods: pods, milliCPU: milliCPU}
	}
	for _, c := range []struct {
		name                string
		jobs                []job
		withoutWaits, bound float64
	}{
		{"no Jobs", nil, 0, 0},
		{"one Job pays for the boot and the idle time", []job{jobAt(0, 5, 1, 500)}, 8, 3.625},
		{"two halves share a machine", []job{jobAt(0, 5, 1, 2000), jobAt(0, 5, 1, 2000)}, 8, 8},
		{"a Job follows another on its machine", []job{jobAt(0, 5, 1, 4000), jobAt(5, 5, 1, 4000)}, 13, 13},
		{"a machine bridges a short gap", []job{jobAt(0, 5, 1, 500), jobAt(7, 5, 1, 500)}, 15, 4.25},
		{"a long gap costs an idle time and a boot", []job{jobAt(0, 5, 1, 500), jobAt(60, 5, 1, 500)}, 16, 4.25},
		{"a second machine for each peak", []job{jobAt(0, 30, 1, 4000), jobAt(5, 1, 1, 500), jobAt(20, 1, 1, 500)}, 41, 33.25},
		{"two Jobs may take turns on one machine", []job{jobAt(0, 5, 1, 3000), jobAt(0, 5, 1, 3000)}, 16, 13},
		{"a gang's large pods need a machine each", []job{jobAt(0, 5, 4, 3000)}, 32, 32},
	} {
		if got := machineMinutes(machinesWithoutWaits(c.jobs, boot, idle)); got != c.withoutWaits {
			t.Errorf("%s: without waits, the Jobs need %g machine-minutes, want %g", c.name, got, c.withoutWaits)
		}
		if got := lowerBound(c.jobs, boot, idle); got != c.bound {
			t.Errorf("%s: the bound is %g machine-minutes, want %g", c.name, got, c.bound)
		}
	}
}
