// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"slices"
	"strings"
)

// inventoryScript prints one line for each file, unit, process of a runtime, mount and network setting of the machine.
const inventoryScript = `set -e
files() { find /etc /usr/local /opt /var/lib /var/log /var/tmp /tmp /home /root -xdev -path ` + payloadDir + ` -prune -o "$@"; }
files -printf 'file %p %y %m %u %l\n'
files -type f ! -path '/var/log/*' -print0 | xargs -0 md5sum | sed -E 's/^(\S+) +(.*)/file \2 \1/'
find /run /sys/fs/cgroup -maxdepth 3 -name '*tombolo*' -printf 'file %p\n'
systemctl list-units --all --plain --no-legend --type=service,slice,scope 'tombolo*' '*containerd*' | awk '{print "unit", $1, $3}'
ps -e -o comm= | grep -E 'tombolo|containerd|pause' | sort | uniq -c | awk '{print "process", $2, $1}'
findmnt --list --noheadings --output TARGET | sed 's/^/mount /'
ip -brief link | awk '{print "link", $1}'
ip netns list | sed 's/^/netns /'
for family in -4 -6; do ip $family route show table all; ip $family rule; done | sed 's/^/route /'
nft list ruleset | sed 's/^/nftables /'
grep . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding | sed 's/^/sysctl /'
`

// inventory returns the state of the machine that an installation could change.
func (e *edge) inventory() []string {
	e.Helper()
	return strings.Split(e.runOnMachine(inventoryScript), "\n")
}

// ofContainerdPackage are the inventory entries that the installation of Debian's package changes.
func ofContainerdPackage() []string {
	return []string{
		"file /var/lib/apt/", "file /var/lib/dpkg/", "file /var/log/apt/", "file /var/log/dpkg.log", "file /var/lib/systemd/deb-systemd-helper",
		"file /etc/containerd d", "file /etc/containerd/config.toml",
	}
}

// requireInventory fails the test if the machine differs from before, except in entries with the given prefixes.
func (e *edge) requireInventory(before []string, except ...string) {
	e.Helper()
	// sudo and the journal keep their own records.
	except = append(except, "file /var/lib/sudo/", "file /home/"+sudoUser+"/.sudo_as_admin_successful", "file /var/log/journal/")
	after := e.inventory()
	var changes []string
	collect := func(sign string, entries, others []string) {
		for _, entry := range entries {
			if !slices.Contains(others, entry) && !slices.ContainsFunc(except, func(prefix string) bool { return strings.HasPrefix(entry, prefix) }) {
				changes = append(changes, sign+entry)
			}
		}
	}
	collect("- ", before, after)
	collect("+ ", after, before)
	if len(changes) > 0 {
		e.Errorf("the machine's inventory has these changes, want none:\n%s", strings.Join(changes, "\n"))
	}
}
