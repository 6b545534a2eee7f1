// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"fmt"
	"net/netip"
)

// DualStack reports whether the cluster was started with Options.DualStack.
func (c *Cluster) DualStack() bool { return c.opts.DualStack }

// subnet6 returns a /64 of the testbed's unique local /48, which derives from its ID. Subnet 0 is for the machines, a host's
// index selects that of its pods, and the last one is for Services.
func (c *Cluster) subnet6(n uint32) netip.Prefix {
	return netip.MustParsePrefix(fmt.Sprintf("fd%s:%s:0:%x::/64", c.id[:2], c.id[2:], n))
}

// serviceCIDRs is the value of kube-apiserver's --service-cluster-ip-range.
func (c *Cluster) serviceCIDRs() string {
	if !c.opts.DualStack {
		return c.ServiceCIDR().String()
	}
	return c.ServiceCIDR().String() + "," + netip.PrefixFrom(c.subnet6(0xffff).Addr(), 112).String()
}

// addBridgeIPv6 gives the bridge an address, and the route that keeps packets for the testbed on this machine.
func (c *Cluster) addBridgeIPv6(ctx context.Context) error {
	machines := c.subnet6(0).Addr()
	return ip(ctx,
		fmt.Sprintf("address add %s/64 dev %s nodad", machines.Next(), bridgeName(c.id)),
		fmt.Sprintf("route add %s/48 dev %s", machines, bridgeName(c.id)),
	)
}

// address6 is the host's IPv6 address in a dual-stack cluster.
func (h *Host) address6() netip.Addr {
	return netip.MustParseAddr(fmt.Sprintf("%s%x", h.cluster.subnet6(0).Addr(), 1+h.index))
}

// PodCIDR6 is the IPv6 CIDR of the pods of a dual-stack host. In a single-stack cluster no other machine sees it, so all hosts
// have the same.
func (h *Host) PodCIDR6() netip.Prefix {
	if !h.cluster.opts.DualStack {
		return netip.MustParsePrefix("fd00::/64")
	}
	return h.cluster.subnet6(h.index)
}
