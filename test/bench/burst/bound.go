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

// lowerBound returns the machine-minutes that the Jobs need, however long they wait. The package's documentation derives it.
func lowerBound(jobs []job, boot, idle time.Duration) float64 {
	var filled, large float64
	var machines int
	for _, j := range jobs {
		podMinutes := float64(j.pods) * j.duration.Minutes()
		filled += podMinutes * float64(j.milliCPU) / machineMilliCPU
		if j.isLarge() {
			large += podMinutes
		}
		machines = max(machines, machinesNeeded([]job{j}, j.arrival))
	}
	return max(filled, large) + float64(machines)*(boot+idle).Minutes()
}

// isLarge reports whether two pods of this size need two machines.
func (j job) isLarge() bool { return 2*j.milliCPU > machineMilliCPU }

// machinesWithoutWaits returns the fewest machines with which each Job starts on arrival. They may be created before the trace starts.
func machinesWithoutWaits(jobs []job, boot, idle time.Duration) (machines []span) {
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
		if j.isLarge() {
			large += j.pods
		}
	}
	return max(large, (milliCPU+machineMilliCPU-1)/machineMilliCPU)
}
