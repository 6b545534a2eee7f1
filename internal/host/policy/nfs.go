// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"net/netip"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/util/dnsname"
)

// AllowsNFSServer reports whether pods may mount the shares of a server, which is a hostname or an IP address. A hostname must be listed
// itself, because the address that it resolves to could change between the check and the mount.
func (p *Policy) AllowsNFSServer(server string) bool {
	address, err := netip.ParseAddr(server)
	return slices.ContainsFunc(p.allow.NFSServers, func(entry string) bool {
		if cidr, ok := parseAddresses(entry); ok {
			return err == nil && cidr.Contains(address.Unmap())
		}
		return dnsname.Normalize(entry) == dnsname.Normalize(server)
	})
}

// parseAddresses parses an IP address, or a CIDR without host bits.
func parseAddresses(text string) (netip.Prefix, bool) {
	if address, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(address, address.BitLen()), address.Zone() == "" && !address.Is4In6()
	}
	cidr, err := netip.ParsePrefix(text)
	return cidr, err == nil && cidr == cidr.Masked()
}

func isNFSServer(text string) bool {
	_, ok := parseAddresses(text)
	return ok || dnsname.IsHostname(text)
}
