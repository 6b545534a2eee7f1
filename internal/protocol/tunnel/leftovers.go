// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import "net/netip"

// minLeftovers is the number of bytes that a source may have left over, however much the others have.
const minLeftovers = 256 << 10

// leftovers counts the bytes that closed flows still have in the send queue, which no other limit covers. On a slow link, a client that
// cancels its downloads could otherwise queue them faster than they are sent.
type leftovers struct {
	total    int
	bySource map[netip.Addr]int
}

// add changes the count of a source.
func (l *leftovers) add(source netip.Addr, bytes int) {
	l.total += bytes
	l.bySource[source] += bytes
	if l.bySource[source] == 0 {
		delete(l.bySource, source)
	}
}

// blocks reports whether a source must open no flow, because it has more bytes than remain of budget.
func (l *leftovers) blocks(source netip.Addr, budget int) bool {
	return l.bySource[source] > max(budget-l.total, minLeftovers)
}
