// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"context"
	"fmt"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// globalSysctls are the paths below /proc/sys that a kubelet writes when it starts. They belong to no namespace, so this machine would keep
// the kubelet's values after the testbed is gone, and would reboot on any kernel oops.
var globalSysctls = []string{"kernel/panic", "kernel/panic_on_oops", "vm/overcommit_memory", "vm/panic_on_oom"}

// mountSysctlCopies mounts a copy over each sysctl in its arguments. The second procfs is for pods with a user namespace, which may mount
// /proc only while the host has an instance without such mounts. The tmpfs hides that procfs from the tests that list /run.
const mountSysctlCopies = `mountpoint -q /run/sysctls && exit
mkdir -p /run/sysctls/proc
mount -t proc proc /run/sysctls/proc
mount -t tmpfs tmpfs /run/sysctls
for sysctl; do
	copy=/run/sysctls/${sysctl##*/}
	cat "/proc/sys/$sysctl" >"$copy"
	mount --bind "$copy" "/proc/sys/$sysctl"
done`

// isolateSysctls keeps a kubelet on the host from changing the [globalSysctls] of this machine.
func isolateSysctls(ctx context.Context, host *testbed.Host) error {
	args := append([]string{"-ec", mountSysctlCopies, "sh"}, globalSysctls...)
	if _, err := host.Exec(ctx, "sh", args...); err != nil {
		return fmt.Errorf("isolating the sysctls of host %s: %w", host.Name(), err)
	}
	return nil
}
