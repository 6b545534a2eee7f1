// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// What a relayed socket takes from Limits.Memory. Heap memory counts twice, because the garbage collector lets the heap double.
const (
	// flowBytes covers the kernel's socket (4 KiB), the stacks of two goroutines (12 KiB) and 4 KiB of heap.
	flowBytes = 24 << 10
	// stalledBytes is what one stalled direction adds. Toward the tunnel, that is the socket's receive buffer, which the kernel doubles, and
	// the chunk that waits for credit. Toward the socket it is less: 50 KiB of send buffer, and two chunks.
	stalledBytes = 2*socketBuffer + 2*chunkBytes
	// blockedBytes is the receive buffer of a UDP flow that blocks.
	blockedBytes = 2 * congestedBuffer
)

// limitStalled resets the stalled flows that exceed Limits.Stalled or Limits.Memory.
func (a *Account) limitStalled() {
	maps.DeleteFunc(a.stalled, func(f *Flow, _ struct{}) bool { return !f.isStalled() })
	count, memory := len(a.stalled), a.memoryWithoutStalls()
	for f := range a.stalled {
		memory += f.stalledMemory()
	}
	fits := func() bool { return count <= a.limits.Stalled && (a.limits.Memory == 0 || memory <= a.limits.Memory) }
	if fits() {
		return
	}
	for _, f := range slices.Backward(a.stalledByPriority()) {
		count--
		memory -= f.stalledMemory()
		f.abort(networkpb.Reason_REASON_MEMORY_LIMIT)
		if fits() {
			return
		}
	}
}

// stalledByPriority returns the stalled flows, with the first to be reset at the end. The hosts take turns, so only those that have the
// most lose any. Within a host, the last flows are the newest ones of the source address that has the most flows.
func (a *Account) stalledByPriority() []*Flow {
	flows := slices.SortedFunc(maps.Keys(a.stalled), func(x, y *Flow) int {
		return cmp.Or(cmp.Compare(x.usage.flows, y.usage.flows), cmp.Compare(x.serial, y.serial))
	})
	turn, turnsOfHost := make(map[*Flow]int, len(flows)), map[string]int{}
	for _, f := range flows {
		turnsOfHost[f.host()]++
		turn[f] = turnsOfHost[f.host()]
	}
	slices.SortStableFunc(flows, func(x, y *Flow) int { return cmp.Compare(turn[x], turn[y]) })
	return flows
}

// memoryWithoutStalls returns the part of Limits.Memory that stalled TCP flows cannot have.
func (a *Account) memoryWithoutStalls() int {
	memory := a.total.flows*flowBytes + a.waiting*blockedBytes
	if a.datagrams != nil {
		a.datagrams.mu.Lock()
		defer a.datagrams.mu.Unlock()
		memory += a.datagrams.memoryWithoutStalls()
	}
	return memory
}

// stalledMemory returns what a stalled flow takes from Limits.Memory beyond flowBytes.
func (f *Flow) stalledMemory() int {
	if f.buffered > 0 && f.hasUnsentData() {
		return 2 * stalledBytes
	}
	return stalledBytes
}
