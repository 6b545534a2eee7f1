// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"net/netip"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// setAddresses sets the host and pod IPs. Pod IPs outlive the sandbox, so a completed pod still shows them.
func (g *generator) setAddresses(status *v1.PodStatus) {
	status.HostIP, status.HostIPs = g.old.HostIP, g.old.HostIPs
	if ips := g.in.Families.HostIPs(g.in.Pod, g.in.HostIPs); len(ips) > 0 {
		status.HostIP = ips[0]
		status.HostIPs = nil
		for _, ip := range ips[:min(2, len(ips))] {
			status.HostIPs = append(status.HostIPs, v1.HostIP{IP: ip})
		}
	}
	if g.in.Pod.Spec.HostNetwork {
		status.PodIPs = g.hostNetworkIPs()
	} else {
		status.PodIPs = g.podIPs()
	}
	if len(status.PodIPs) > 0 {
		status.PodIP = status.PodIPs[0].IP
	}
}

// podIPs returns the sandbox's accepted IPs, or the previously reported ones if it has none.
func (g *generator) podIPs() []v1.PodIP {
	var ips []v1.PodIP
	for _, ip := range g.in.Families.PodIPs(g.in.Pod, g.in.Runtime.IPs, g.in.HostIPs) {
		if g.in.AcceptIP(netip.MustParseAddr(ip)) { // PodIPs returns only valid addresses
			ips = append(ips, v1.PodIP{IP: ip})
		}
	}
	if len(ips) == 0 {
		return g.old.PodIPs
	}
	return ips
}

// hostNetworkIPs returns the host's current IPs, so that Service endpoints follow a DHCP change. A terminal pod keeps its last IPs.
func (g *generator) hostNetworkIPs() []v1.PodIP {
	now := g.in.Families.PodIPs(g.in.Pod, nil, g.in.HostIPs)
	if ended := g.in.Terminal || podrules.Terminal(g.old.Phase); len(now) == 0 || ended && len(g.old.PodIPs) > 0 {
		return g.old.PodIPs
	}
	ips := make([]v1.PodIP, 0, len(now))
	for _, ip := range now {
		ips = append(ips, v1.PodIP{IP: ip})
	}
	return ips
}
