// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"slices"
	"strings"
)

const checkDisk = "the kernel makes a filesystem read-only after a disk error, which dmesg shows"

// cniAddFailed is a part of containerd's error for a failed CNI ADD.
const cniAddFailed = "failed to setup network"

// remedies maps parts of containerd's errors to their usual remedy. The first match applies.
var remedies = []struct {
	parts  []string
	remedy string
}{
	{[]string{"read-only file system"}, "make that filesystem writable; " + checkDisk},
	{
		[]string{"no space left on device", "too many open files"},
		"free up disk space on the host, or raise its sysctls user.max_*_namespaces and fs.inotify.max_user_instances",
	},
	{
		[]string{"failed to pull", "failed to get sandbox image"},
		"correct the host's DNS, proxy, CA certificates or clock, or let it pull through the cluster (docs/images.md)",
	},
	{[]string{"the kernel lacks"}, ""}, // the CNI plugin's error has the remedy
	{
		[]string{cniAddFailed, "failed to destroy network"},
		"repair the host's CNI configuration and plugins, or remove that configuration to get the built-in pod network",
	},
	{[]string{"executable file not found", "binary not installed", "fork/exec"}, "install the host's containerd and runc packages again"},
	{[]string{"open /etc/hosts"}, "restore the host's /etc/hosts, which containerd copies for each sandbox"},
	{[]string{"overlay", "failed to mount"}, "run modprobe overlay on the host, and keep containerd's root directory on a filesystem such as ext4 or XFS"},
	{[]string{"cgroup"}, "enable the host's cgroup controllers, and set SystemdCgroup in containerd's configuration only if the host runs systemd"},
}

// explain returns the failure of the test sandbox with its remedy. outdated, if set, describes a containerd that needs a restart.
func explain(err error, outdated *string) string {
	message := "the host cannot start a test sandbox: " + err.Error()
	if outdated != nil {
		return message + "; " + *outdated
	}
	for _, r := range remedies {
		if slices.ContainsFunc(r.parts, func(part string) bool { return strings.Contains(message, part) }) {
			return strings.TrimSuffix(message+"; "+r.remedy, "; ")
		}
	}
	return message + "; correct that on the host, where containerd's log has the details"
}
