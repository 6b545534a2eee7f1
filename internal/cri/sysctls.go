// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

// safeSysctls maps the sysctls that the kubelet considers isolated per pod to the kernel version that introduced the isolation.
var safeSysctls = map[string]string{
	"kernel.shm_rmid_forced":              "",
	"net.ipv4.ip_local_port_range":        "",
	"net.ipv4.tcp_syncookies":             "",
	"net.ipv4.ping_group_range":           "",
	"net.ipv4.ip_unprivileged_port_start": "",
	"net.ipv4.ip_local_reserved_ports":    "3.16",
	"net.ipv4.tcp_keepalive_time":         "4.5",
	"net.ipv4.tcp_keepalive_intvl":        "4.5",
	"net.ipv4.tcp_keepalive_probes":       "4.5",
	"net.ipv4.tcp_fin_timeout":            "4.6",
	"net.ipv4.tcp_notsent_lowat":          "4.6",
	"net.ipv4.tcp_rmem":                   "4.15",
	"net.ipv4.tcp_wmem":                   "4.15",
	"net.ipv4.tcp_slow_start_after_idle":  "4.15",
}

// SafeSysctl reports whether a sysctl, named with dots, is isolated per pod, and from which kernel version ("" for all).
func SafeSysctl(name string) (kernel string, safe bool) {
	kernel, safe = safeSysctls[name]
	return kernel, safe
}
