// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connlimit

import (
	"net"
	"net/netip"
	"slices"
	"sync"
)

// machinePrefix is the IPv6 prefix length that counts as one source, because one machine can use every address of its /64.
const machinePrefix = 64

// conn is an unauthenticated connection.
type conn struct {
	source string
	evict  func()
}

// Limiter tracks unauthenticated connections.
type Limiter struct {
	limit int

	mu    sync.Mutex
	conns []*conn // oldest first
}

// New returns a Limiter that allows limit unauthenticated connections.
func New(limit int) *Limiter { return &Limiter{limit: limit} }

// Add tracks a connection until release is called. Above the limit, Add calls evict of the oldest connection from the source with
// the most connections, so a flood from one source cannot evict another source.
func (l *Limiter) Add(from net.Addr, evict func()) (release func()) {
	c := &conn{source: sourceOf(from), evict: evict}
	l.mu.Lock()
	l.conns = append(l.conns, c)
	var victim *conn
	if len(l.conns) > l.limit {
		victim = l.pickVictim()
		l.remove(victim)
	}
	l.mu.Unlock()
	if victim != nil {
		victim.evict()
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.remove(c)
	}
}

// pickVictim returns the oldest connection among the sources with the most connections.
func (l *Limiter) pickVictim() *conn {
	counts := map[string]int{}
	for _, c := range l.conns {
		counts[c.source]++
	}
	victim := l.conns[0]
	for _, c := range l.conns {
		if counts[c.source] > counts[victim.source] {
			victim = c
		}
	}
	return victim
}

func (l *Limiter) remove(c *conn) {
	l.conns = slices.DeleteFunc(l.conns, func(other *conn) bool { return other == c })
}

// sourceOf identifies a peer's machine by its IPv4 address or its IPv6 prefix.
func sourceOf(from net.Addr) string {
	parsed, err := netip.ParseAddrPort(from.String())
	if err != nil {
		return from.String()
	}
	address := parsed.Addr().Unmap().WithZone("")
	if address.Is4() {
		return address.String()
	}
	return netip.PrefixFrom(address, machinePrefix).Masked().String()
}
