// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package heap

import "runtime"

// AllocatedMiB returns how much f allocates, including garbage.
func AllocatedMiB(f func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return mib(after.TotalAlloc - before.TotalAlloc)
}

// LiveMiB returns the size of all reachable objects and stacks.
func LiveMiB() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its objects for one more cycle
	runtime.ReadMemStats(&stats)
	return mib(stats.HeapAlloc + stats.StackInuse)
}

func mib(bytes uint64) int { return int(float64(bytes) / (1 << 20)) }
