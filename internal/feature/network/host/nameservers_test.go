// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"net/netip"
	"testing"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
)

func TestHostRoutesOmitTheHostsNameserver(t *testing.T) {
	services := netip.MustParsePrefix("10.0.0.0/22")
	own, clusterDNS := netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.10")
	var p plan
	p.capture.Prefixes = []netip.Prefix{services}
	p.addHostRoutes(surroundings{
		hostRoutes: true, podCIDRs: []netip.Prefix{netip.MustParsePrefix("10.251.0.0/24")}, nameservers: []netip.Addr{own, clusterDNS},
	}, []netip.Addr{clusterDNS})
	for addr := services.Addr(); services.Contains(addr); addr = addr.Next() {
		if routed := networkpb.Contains(p.hostRoutes, addr); routed == (addr == own) {
			t.Errorf("%s is routed to the cluster: %t", addr, routed)
		}
	}
}
