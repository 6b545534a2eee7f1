// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"time"
)

// A span is the time for which one machine exists, from the start of the trace.
type span struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

func machineMinutes(machines []span) (minutes float64) {
	for _, m := range machines {
		minutes += (m.To - m.From).Minutes()
	}
	return minutes
}

// leastMachines returns the machines of the bound that the package's documentation derives. They may be created before the trace starts.
func leastMachines(jobs []job, boot, idle time.Duration) (machines []span) {
	var changes []time.Duration
	for _, j := range jobs {
		changes = append(changes, j.arrival, j.arrival+j.duration)
	}
	slices.Sort(changes)
	changes = slices.Compact(changes)
	// latest holds, for the first machine that is needed, the second and so on, the index of its last span.
	var latest []int
	for i := 1; i < len(changes); i++ {
		needed := span{From: changes[i-1] - boot, To: changes[i] + idle}
		for n := range machinesNeeded(jobs, changes[i-1]) {
			if n < len(latest) && machines[latest[n]].To >= needed.From {
				machines[latest[n]].To = needed.To
				continue
			}
			if n == len(latest) {
				latest = append(latest, 0)
			}
			latest[n] = len(machines)
			machines = append(machines, needed)
		}
	}
	return machines
}

// machinesNeeded returns a number of machines below which the pods that run at a moment cannot fit.
func machinesNeeded(jobs []job, at time.Duration) int {
	var milliCPU, large int
	for _, j := range jobs {
		if at < j.arrival || at >= j.arrival+j.duration {
			continue
		}
		milliCPU += j.pods * j.milliCPU
		if 2*j.milliCPU > machineMilliCPU {
			large += j.pods
		}
	}
	return max(large, (milliCPU+machineMilliCPU-1)/machineMilliCPU)
}
