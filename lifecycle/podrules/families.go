// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// Families are the IP families that come first in a new pod's own IPs and in its host IPs. An empty family leaves the order to the
// host's IPs. A pod keeps the order in its status, because its containers may have bound to the first address.
type Families struct {
	Pod, Host v1.IPFamily
}

// FamiliesFor returns the Families of a host in a cluster with that primary family. facts may be nil.
func FamiliesFor(primary v1.IPFamily, facts *host.Facts, hostIPs []string) Families {
	switch {
	case facts == nil:
		return Families{}
	case primary == v1.IPv6Protocol && !facts.IPv6Loopback:
		// The probes of a hostNetwork pod would fail at an IPv6 address.
		return Families{Pod: primary}
	case primary == v1.IPv4Protocol && len(hostIPs) > 1 && slices.Contains(facts.Addresses, hostIPs[1]):
		// The host lists its own IPv4 address last only if that family has no default route.
		return Families{Pod: primary}
	default:
		return Families{Pod: primary, Host: primary}
	}
}

// HostIPs returns the host's IPs in the order of a pod's status.hostIPs.
func (f Families) HostIPs(pod *v1.Pod, hostIPs []string) []string {
	first := cmp.Or(keptFamily(pod.Status.HostIP, len(pod.Status.HostIPs)), f.Host)
	return withFirst(first, hostIPs)
}

// PodIPs returns the result of [PodIPs] in the order of a pod's status.podIPs.
func (f Families) PodIPs(pod *v1.Pod, sandbox, hostIPs []string) []string {
	if pod.Spec.HostNetwork {
		return PodIPs(pod, nil, f.HostIPs(pod, hostIPs))
	}
	first := cmp.Or(keptFamily(pod.Status.PodIP, len(pod.Status.PodIPs)), f.Pod)
	return withFirst(first, PodIPs(pod, sandbox, hostIPs))
}

// keptFamily returns the family that stays first after a status with count addresses, or "". A single IPv6 address keeps nothing,
// because it may stand in for an IPv4 address whose DHCP lease has lapsed.
func keptFamily(first string, count int) v1.IPFamily {
	if count > 1 || is4(first) {
		return familyOf(first)
	}
	return ""
}

// PodIP is [PodIP] for the order of [Families.PodIPs].
func (f Families) PodIP(pod *v1.Pod, sandbox, hostIPs []string) string {
	if ips := f.PodIPs(pod, sandbox, hostIPs); len(ips) > 0 {
		return ips[0]
	}
	return PodIP(pod, sandbox, hostIPs)
}

// withFirst swaps a pair of addresses if the second one has the family.
func withFirst(family v1.IPFamily, ips []string) []string {
	if len(ips) == 2 && familyOf(ips[1]) == family {
		return []string{ips[1], ips[0]}
	}
	return ips
}

func familyOf(ip string) v1.IPFamily {
	if is4(ip) {
		return v1.IPv4Protocol
	}
	return v1.IPv6Protocol
}
