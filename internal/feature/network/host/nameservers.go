// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"net/netip"
	"slices"

	"github.com/miekg/dns"
)

// hostNameservers returns the nameservers on which the host depends, including those behind systemd-resolved.
func hostNameservers() (servers []netip.Addr) {
	for _, file := range []string{"/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"} {
		config, err := dns.ClientConfigFromFile(file)
		if err != nil {
			continue
		}
		for _, server := range config.Servers {
			if addr, err := netip.ParseAddr(server); err == nil {
				servers = append(servers, addr)
			}
		}
	}
	return servers
}

// excludeAddresses returns prefixes that cover a masked IPv4 prefix, except for the given addresses.
func excludeAddresses(prefix netip.Prefix, excluded []netip.Addr) []netip.Prefix {
	if !slices.ContainsFunc(excluded, prefix.Contains) {
		return []netip.Prefix{prefix}
	}
	if prefix.IsSingleIP() {
		return nil
	}
	bits := prefix.Bits()
	upper := prefix.Addr().As4()
	upper[bits/8] |= 0x80 >> (bits % 8)
	return slices.Concat(
		excludeAddresses(netip.PrefixFrom(prefix.Addr(), bits+1), excluded),
		excludeAddresses(netip.PrefixFrom(netip.AddrFrom4(upper), bits+1), excluded),
	)
}
