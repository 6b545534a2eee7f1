// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"net/netip"

	v1 "k8s.io/api/core/v1"
)

// PodIPs returns the sandbox's IPs, or the host's for a hostNetwork pod: at most one per family, the host's primary family first.
func PodIPs(pod *v1.Pod, sandbox, host []string) []string {
	from := sandbox
	if pod.Spec.HostNetwork {
		from = host
	}
	var primary, other []string
	primaryIs4 := len(host) == 0 || is4(host[0])
	for _, s := range from {
		ip, err := netip.ParseAddr(s)
		if err != nil {
			continue
		}
		ip = ip.Unmap().WithZone("")
		if ip.Is4() == primaryIs4 && len(primary) == 0 {
			primary = []string{ip.String()}
		}
		if ip.Is4() != primaryIs4 && len(other) == 0 {
			other = []string{ip.String()}
		}
	}
	return append(primary, other...)
}

// PodIP returns the first of PodIPs, or "" if it is unknown. Until the host's IPs are known, a hostNetwork pod uses status.podIP.
func PodIP(pod *v1.Pod, sandbox, host []string) string {
	if ips := PodIPs(pod, sandbox, host); len(ips) > 0 {
		return ips[0]
	}
	if pod.Spec.HostNetwork {
		return pod.Status.PodIP
	}
	return ""
}

func is4(s string) bool {
	ip, err := netip.ParseAddr(s)
	return err == nil && ip.Unmap().Is4()
}
