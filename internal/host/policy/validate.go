// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// knownCapabilities are the Linux capabilities, and ALL, with which a container adds every capability at once.
var knownCapabilities = []string{
	"CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP", "LINUX_IMMUTABLE",
	"NET_BIND_SERVICE", "NET_BROADCAST", "NET_ADMIN", "NET_RAW", "IPC_LOCK", "IPC_OWNER", "SYS_MODULE", "SYS_RAWIO", "SYS_CHROOT",
	"SYS_PTRACE", "SYS_PACCT", "SYS_ADMIN", "SYS_BOOT", "SYS_NICE", "SYS_RESOURCE", "SYS_TIME", "SYS_TTY_CONFIG", "MKNOD", "LEASE",
	"AUDIT_WRITE", "AUDIT_CONTROL", "SETFCAP", "MAC_OVERRIDE", "MAC_ADMIN", "SYSLOG", "WAKE_ALARM", "BLOCK_SUSPEND", "AUDIT_READ",
	"PERFMON", "BPF", "CHECKPOINT_RESTORE", "ALL",
}

var (
	// sysctlPattern matches a sysctl name, or a prefix followed by "*".
	sysctlPattern = regexp.MustCompile(`^([a-z0-9][-_a-z0-9]*[./])*([a-z0-9][-_a-z0-9]*\*?|\*)$`)
	// driverName matches the name of a CSI or DRA driver, and qualifiedName an extended resource or a CDI kind.
	driverName    = regexp.MustCompile(`^[A-Za-z0-9][-_.A-Za-z0-9]*$`)
	qualifiedName = regexp.MustCompile(`^[A-Za-z0-9][-_.A-Za-z0-9]*/[A-Za-z0-9][-_.A-Za-z0-9]*$`)
	// seLinuxType matches an SELinux identifier.
	seLinuxType = regexp.MustCompile(`^[A-Za-z][-_.A-Za-z0-9]*$`)
)

// validate reports the invalid values of a decoded file.
func (r *report) validate(f *file) {
	if f.APIVersion != APIVersion {
		r.add("apiVersion %s: must be %s", quote(f.APIVersion), APIVersion)
	}
	if f.Kind != Kind {
		r.add("kind %s: must be %s", quote(f.Kind), Kind)
	}
	a := &f.Allow
	namespaces := []string{NamespaceNetwork, NamespacePID, NamespaceIPC}
	r.each("hostNamespaces", a.HostNamespaces, "one of "+strings.Join(namespaces, ", "), func(name string) bool { return slices.Contains(namespaces, name) })
	for i, dir := range a.HostPaths {
		if !cleanAbsolute(dir.Path) {
			r.add("allow.hostPaths[%d].path %s: must be a clean absolute path", i, quote(dir.Path))
		}
	}
	r.each("nfsServers", a.NFSServers, "a hostname, an IP address, or a CIDR without host bits, such as 192.168.1.0/24", isNFSServer)
	isPortRange := func(text string) bool {
		_, _, ok := portRange(text)
		return ok
	}
	r.each("hostPorts", a.HostPorts, "a port from 1 to 65535, or an ascending range such as 8000-8100", isPortRange)
	r.each("network.nodePorts", a.Network.NodePorts, "a port from 1 to 65535, or an ascending range such as 30000-32767", isPortRange)
	for i, name := range a.Capabilities {
		if name != Any && !slices.Contains(knownCapabilities, strings.TrimPrefix(name, "CAP_")) {
			r.add("allow.capabilities[%d] %s: unknown capability%s; must be an upper-case name from capabilities(7), or %q for all",
				i, quote(name), r.hint(capability(name), knownCapabilities), Any)
		}
	}
	r.each("devices", a.Devices, "a clean absolute path", cleanAbsolute)
	r.each("cdiDevices", a.CDIDevices, "a CDI kind without a device name, such as nvidia.com/gpu", qualifiedName.MatchString)
	r.each("plugins.csi", a.Plugins.CSI, "a driver name such as nfs.csi.k8s.io", driverName.MatchString)
	r.each("plugins.devicePlugins", a.Plugins.DevicePlugins, "a resource name such as nvidia.com/gpu", qualifiedName.MatchString)
	r.each("plugins.dra", a.Plugins.DRA, "a driver name such as gpu.nvidia.com", driverName.MatchString)
	r.each("seLinuxTypes", a.SELinuxTypes, "an SELinux type such as spc_t", seLinuxType.MatchString)
	r.each("unsafeSysctls", a.UnsafeSysctls, "a sysctl such as net.core.somaxconn, or a prefix followed by *", sysctlPattern.MatchString)
	if a.Network.HostInbound && !a.Network.Inbound {
		r.add("allow.network.hostInbound: has no effect without allow.network.inbound; set both")
	}
	r.each("network.capturedCIDRs", a.Network.CapturedCIDRs, "a CIDR without host bits, such as 10.96.0.0/12", func(text string) bool {
		cidr, err := netip.ParsePrefix(text)
		return err == nil && cidr == cidr.Masked()
	})
}

// each reports the invalid items of the list allow.key.
func (r *report) each(key string, items []string, mustBe string, valid func(string) bool) {
	for i, item := range items {
		if !valid(item) {
			r.add("allow.%s[%d] %s: must be %s", key, i, quote(item), mustBe)
		}
	}
}

// portRange parses "80" or "8000-8100".
func portRange(text string) (first, last int32, ok bool) {
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	low, lowErr := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
	high, highErr := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
	return int32(low), int32(high), lowErr == nil && highErr == nil && 0 < low && low <= high
}

func cleanAbsolute(path string) bool { return filepath.IsAbs(path) && filepath.Clean(path) == path }
