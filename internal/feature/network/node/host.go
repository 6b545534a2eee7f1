// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// unreachableAfter is how long the host must be down before its pods leave their Services. A restart of the host process takes less.
// The node's first failed poll, from which it counts, begins up to 5 s after the link has failed.
const unreachableAfter = 25 * time.Second

// Unreachable reports whether the cluster has lost its only path to the pods. It is safe for concurrent use.
func (c *Controller) Unreachable() bool {
	if since := c.opts.HostDown(); since.IsZero() || c.opts.Clock.Since(since) < unreachableAfter {
		return false
	}
	if enabled := c.enabled.Load(); enabled != nil {
		return *enabled
	}
	// This process has never reached the host, so only the pods' addresses show whether it has the built-in pod network.
	builtIn := slices.Concat(WholePool(c.opts.Pool), c.opts.PodCIDRs)
	return c.opts.Mode == On || c.opts.Mode == Auto && slices.ContainsFunc(c.opts.Pods(), func(pod *v1.Pod) bool {
		return slices.ContainsFunc(services.StatusAddresses(pod), func(addr netip.Addr) bool { return networkpb.Contains(builtIn, addr) })
	})
}

// HostIPs returns the addresses for status.hostIPs. With Settings.HostInbound, they are the host's addresses in its pod CIDRs, which
// are unique and routed, and there are none until those are known. It is safe for concurrent use.
func (c *Controller) HostIPs() []string {
	detected := c.opts.HostIPs()
	switch addresses := c.hostAddresses.Load(); {
	case !c.opts.HostInbound:
		return c.acceptedHostIPs()
	case addresses == nil || len(detected) == 0:
		return nil
	case len(*addresses) == 0:
		return c.acceptedHostIPs()
	default:
		ips := networkpb.Strings(*addresses)
		if (*addresses)[0].Is6() != strings.Contains(detected[0], ":") { // the first address selects the pods' primary IP family
			slices.Reverse(ips)
		}
		return ips
	}
}

// ReplacesHostIPs reports whether HostIPs returns addresses of the pod CIDRs. It is safe for concurrent use.
func (c *Controller) ReplacesHostIPs() bool {
	addresses := c.hostAddresses.Load()
	return addresses != nil && len(*addresses) > 0
}

// setHostAddresses decides the result of HostIPs. accepted is whether the host takes flows to its own address.
func (c *Controller) setHostAddresses(accepted bool) {
	if !c.opts.HostInbound {
		return
	}
	var addresses []netip.Addr
	for _, cidr := range c.ownCIDRs {
		if accepted {
			addresses = append(addresses, router.HostAddress(cidr))
		}
	}
	if previous := c.hostAddresses.Swap(&addresses); previous == nil || !slices.Equal(*previous, addresses) {
		c.opts.HostIPsChanged()
	}
}
