// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package connlimit

import (
	"net"
	"net/netip"
	"slices"
	"testing"
)

func TestEvictsOldestConnectionOfBusiestSource(t *testing.T) {
	for name, tc := range map[string]struct {
		arrivals []string
		evicted  []string // in order
	}{
		"single source":                 {[]string{"192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3", "192.0.2.1:4", "192.0.2.1:5"}, []string{"192.0.2.1:1", "192.0.2.1:2"}},
		"other source before the flood": {[]string{"198.51.100.1:1", "192.0.2.1:2", "192.0.2.1:3", "192.0.2.1:4", "192.0.2.1:5"}, []string{"192.0.2.1:2", "192.0.2.1:3"}},
		"other source during the flood": {[]string{"192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3", "198.51.100.1:4", "192.0.2.1:5"}, []string{"192.0.2.1:1", "192.0.2.1:2"}},
		"distinct sources":              {[]string{"192.0.2.1:1", "192.0.2.2:1", "192.0.2.3:1", "192.0.2.4:1"}, []string{"192.0.2.1:1"}},
		"IPv6 /64 is one source": {[]string{"[2001:db8:0:1::1]:1", "[2001:db8:0:2::1]:1", "[2001:db8:0:2::2]:1", "[2001:db8:0:2:ffff::3]:1", "[2001:db8:0:2::4]:1"},
			[]string{"[2001:db8:0:2::1]:1", "[2001:db8:0:2::2]:1"}},
		"IPv4-mapped IPv6": {[]string{"[::ffff:192.0.2.1]:1", "[::ffff:198.51.100.1]:2", "192.0.2.1:3", "203.0.113.1:4"}, []string{"[::ffff:192.0.2.1]:1"}},
		"at the limit":     {[]string{"192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			l := New(3)
			var evicted []string
			for _, from := range tc.arrivals {
				l.Add(net.TCPAddrFromAddrPort(netip.MustParseAddrPort(from)), func() { evicted = append(evicted, from) })
			}
			if !slices.Equal(evicted, tc.evicted) {
				t.Errorf("evicted %q, want %q", evicted, tc.evicted)
			}
		})
	}
}

func TestReleasedConnectionDoesNotCount(t *testing.T) {
	l := New(1)
	first := l.Add(&net.UnixAddr{Name: "a"}, func() { t.Error("a released connection was evicted") })
	first()
	evictions := 0
	second := l.Add(&net.UnixAddr{Name: "b"}, func() { evictions++ })
	l.Add(&net.UnixAddr{Name: "c"}, func() {})
	second() // releasing an evicted connection is a no-op
	first()
	if evictions != 1 || len(l.conns) != 1 {
		t.Errorf("%d evicted, %d tracked", evictions, len(l.conns))
	}
}
