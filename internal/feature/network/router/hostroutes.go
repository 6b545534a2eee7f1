// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink"

	"github.com/tombolo-dev/tombolo/internal/protocol/linkmark"
)

// SetHostRoutes routes the IPv4 connections that the host opens to prefixes into the router. The rules match only unbound sockets and
// the host's address in the pod CIDR, so replies on accepted connections keep their route. So do the connections that the link dials.
func (r *Router) SetHostRoutes(prefixes []netip.Prefix) error {
	index := slices.IndexFunc(r.config.PodCIDRs, func(cidr netip.Prefix) bool { return cidr.Addr().Is4() })
	if index < 0 {
		return nil
	}
	own := HostAddress(r.config.PodCIDRs[index])
	err := syncRoutes(bridgeTable, prefixes, func(p netip.Prefix) netlink.Route {
		route := via(p, ipv4.router)
		route.Src = own.AsSlice()
		return route
	})
	var rules []hostRule
	if len(prefixes) > 0 {
		for _, source := range []netip.Addr{netip.IPv4Unspecified(), own} {
			rules = append(rules, hostRule{af: ipv4.af, table: bridgeTable, source: Single(source), unmarked: linkmark.Bit})
		}
	}
	return errors.Join(err, syncHostRules(rules))
}
