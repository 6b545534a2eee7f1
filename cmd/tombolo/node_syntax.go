// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"

	netutils "k8s.io/utils/net"
)

// This file accepts the kubelet's syntax for the flags that have a kubelet flag's name.

// standardIP removes leading zeros, which the kubelet accepts and reads as decimal. It returns any other text unchanged.
func standardIP(text string) string {
	if _, err := netip.ParseAddr(text); err != nil {
		if ip := netutils.ParseIPSloppy(text); ip != nil {
			return ip.String()
		}
	}
	return text
}

// absolute resolves a relative path against the working directory. It does not clean other paths, and leaves "" unset.
func absolute(path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	resolved, _ := filepath.Abs(path) // on failure the path stays relative, which validation reports
	return cmp.Or(resolved, path)
}

// normalize rewrites the values that the kubelet accepts in several forms. It must run before validation.
func (o *nodeOptions) normalize() {
	o.address = standardIP(cmp.Or(o.address, defaultKubeletAddress))
	o.ClusterDNS = splitList(strings.Join(o.ClusterDNS, ","))
	for i, server := range o.ClusterDNS {
		o.ClusterDNS[i] = standardIP(server)
	}
	o.ClusterDomain = strings.ToLower(o.ClusterDomain)
	o.CertDir = absolute(o.CertDir)
}

// parseNodeIPs parses --node-ip: one address or a dual-stack pair. A single 0.0.0.0 or :: selects the family to detect.
func parseNodeIPs(text string) (primary, secondary netip.Addr, problems []error) {
	items := splitList(text)
	invalid := func(remedy string) (netip.Addr, netip.Addr, []error) {
		return netip.Addr{}, netip.Addr{}, []error{fmt.Errorf("--node-ip %q: %s", text, remedy)}
	}
	for i, item := range items {
		ip, err := netip.ParseAddr(standardIP(item))
		switch {
		case err != nil, i > 1, i == 1 && ip.Unmap().Is4() == primary.Is4():
			return invalid("must be one IP address, or an IPv4 and an IPv6 address separated by a comma")
		case ip.IsMulticast(), ip.Zone() != "", ip.Unmap().IsUnspecified() && len(items) > 1:
			return invalid("must be an address that the API server can connect to; omit it to detect one")
		case i == 0:
			primary = ip.Unmap()
		default:
			secondary = ip.Unmap()
		}
	}
	return primary, secondary, nil
}
