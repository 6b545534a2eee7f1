// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagemirror

import (
	"net/netip"
	"slices"
)

var (
	// forbiddenPrefixes are "this network", the broadcast address, and the clouds' metadata services that are not link-local.
	forbiddenPrefixes = []netip.Prefix{
		netip.MustParsePrefix("0.0.0.0/8"),
		netip.MustParsePrefix("255.255.255.255/32"),
		netip.MustParsePrefix("100.100.100.200/32"), // Alibaba Cloud
		netip.MustParsePrefix("168.63.129.16/32"),   // Azure
		netip.MustParsePrefix("192.0.0.192/32"),     // Oracle Cloud
		netip.MustParsePrefix("fd00:c1::/64"),       // Oracle Cloud
		netip.MustParsePrefix("fd00:ec2::/64"),      // AWS
		netip.MustParsePrefix("fd20:ce::/64"),       // Google Cloud
	}
	// ipv4Carriers are the IPv6 prefixes whose last four bytes are an IPv4 address: IPv4-compatible, IPv4-mapped and NAT64.
	ipv4Carriers = []netip.Prefix{
		netip.MustParsePrefix("::/96"),
		netip.MustParsePrefix("::ffff:0:0/96"),
		netip.MustParsePrefix("64:ff9b::/96"),
		netip.MustParsePrefix("64:ff9b:1::/48"),
	}
)

// Forbidden reports whether the node must never connect to an address for a pull. Private addresses are allowed, because Services and
// the clouds' registry endpoints have them. The chart repeats the list in _images.tpl.
func Forbidden(addr netip.Addr) bool {
	addr = addr.WithZone("") // a prefix contains no address with a zone
	contains := func(p netip.Prefix) bool { return p.Contains(addr) }
	if slices.ContainsFunc(ipv4Carriers, contains) {
		bytes := addr.As16()
		addr = netip.AddrFrom4([4]byte(bytes[12:]))
	}
	return !addr.IsGlobalUnicast() || slices.ContainsFunc(forbiddenPrefixes, contains)
}
