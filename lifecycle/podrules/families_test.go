// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules_test

import (
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

func TestOrderOfAPodsAddresses(t *testing.T) {
	const (
		pod46, pod64   = "10.0.0.2 fd00::2", "fd00::2 10.0.0.2"
		host46, host64 = "192.0.2.1 2001:db8::1", "2001:db8::1 192.0.2.1"
		host4, host6   = "192.0.2.1", "2001:db8::1"
	)
	for name, tt := range map[string]struct {
		primary v1.IPFamily
		// host are the host's IPs, which it has detected unless substituted is set.
		host, sandbox               string
		substituted, noIPv6Loopback bool
		reportedPod, reportedHost   string
		wantPod, wantHost           string
	}{
		"a new pod in an IPv6 cluster":       {primary: v1.IPv6Protocol, host: host46, sandbox: pod46, wantPod: pod64, wantHost: host64},
		"a host without an IPv6 address":     {primary: v1.IPv6Protocol, host: host4, sandbox: pod46, wantPod: pod64, wantHost: host4},
		"a pod without an IPv6 address":      {primary: v1.IPv6Protocol, host: host4, sandbox: "10.0.0.2", wantPod: "10.0.0.2", wantHost: host4},
		"a host with disable_ipv6":           {primary: v1.IPv6Protocol, host: host46, sandbox: pod46, noIPv6Loopback: true, wantPod: pod64, wantHost: host46},
		"configured host IPs":                {host: host64, sandbox: pod46, wantPod: pod64, wantHost: host64},
		"a configured IPv4 address":          {host: host4, sandbox: pod64, wantPod: pod46, wantHost: host4},
		"an IPv6 host in an IPv4 cluster":    {primary: v1.IPv4Protocol, host: host6, sandbox: pod46, wantPod: pod46, wantHost: host6},
		"a host without an IPv4 route":       {primary: v1.IPv4Protocol, host: host64, sandbox: "10.0.0.2", wantPod: "10.0.0.2", wantHost: host64},
		"the host's addresses in a pod CIDR": {primary: v1.IPv4Protocol, host: host64, substituted: true, sandbox: pod46, wantPod: pod46, wantHost: host46},
		"a host that has gained an IPv6 address": {
			primary: v1.IPv6Protocol, host: host46, sandbox: pod46, reportedPod: pod64, reportedHost: host4, wantPod: pod64, wantHost: host46,
		},
		"an existing pod": {
			primary: v1.IPv6Protocol, host: host46, sandbox: pod46, reportedPod: pod46, reportedHost: host46, wantPod: pod46, wantHost: host46,
		},
		"a host whose IPv4 address has returned": {
			primary: v1.IPv4Protocol, host: host46, sandbox: pod46, reportedPod: pod46, reportedHost: host6, wantPod: pod46, wantHost: host46,
		},
	} {
		t.Run(name, func(t *testing.T) {
			hostIPs, sandbox := strings.Fields(tt.host), strings.Fields(tt.sandbox)
			facts := &host.Facts{IPv6Loopback: !tt.noIPv6Loopback}
			if !tt.substituted {
				facts.Addresses = hostIPs
			}
			pod := &v1.Pod{}
			pod.Status.PodIP, _, _ = strings.Cut(tt.reportedPod, " ")
			pod.Status.HostIP, _, _ = strings.Cut(tt.reportedHost, " ")
			for ip := range strings.FieldsSeq(tt.reportedPod) {
				pod.Status.PodIPs = append(pod.Status.PodIPs, v1.PodIP{IP: ip})
			}
			for ip := range strings.FieldsSeq(tt.reportedHost) {
				pod.Status.HostIPs = append(pod.Status.HostIPs, v1.HostIP{IP: ip})
			}
			expect := func(what string, got []string, want string) {
				t.Helper()
				if !slices.Equal(got, strings.Fields(want)) {
					t.Errorf("%s are %v, want %s", what, got, want)
				}
			}
			families := podrules.FamiliesFor(tt.primary, facts, hostIPs)
			expect("the pod's IPs", families.PodIPs(pod, sandbox, hostIPs), tt.wantPod)
			expect("the host's IPs", families.HostIPs(pod, hostIPs), tt.wantHost)
			pod.Spec.HostNetwork = true
			expect("the IPs of a hostNetwork pod", families.PodIPs(pod, nil, hostIPs), tt.wantHost)
		})
	}
}
