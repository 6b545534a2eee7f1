// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// The host's owner has objects of the kinds that Tombolo cleans up, in the same places. In the scripts for files, $0 is the disk.
const (
	createOwnerNetwork = `nft add table inet owner
ip route add blackhole 192.0.2.0/24 table 100
ip rule add to 192.0.2.0/24 table 100 priority 100`
	verifyOwnerNetwork = `nft list table inet owner
ip route show table 100 | grep 192.0.2.0/24 || { echo the route is missing >&2; exit 1; }
ip rule show priority 100 | grep 192.0.2.0/24 || { echo the rule is missing >&2; exit 1; }`

	ownerLog = `"$0/log/pods/owner_owner_owner/main/0.log"`

	createOwnerFiles = `install -D /etc/hostname ` + ownerLog + `
sync -f "$0"
crictl runp "$1"`
	verifyOwnerFiles = `cmp /etc/hostname ` + ownerLog + `
crictl pods --quiet --name owner | grep . || { echo the sandbox is missing >&2; exit 1; }`

	// hostSandbox is formatted with a name. The sandbox is in the host's network namespace.
	hostSandbox = `{"metadata": {"name": %q, "namespace": "owner", "uid": %[1]q}, "linux": {"security_context": {"namespace_options": {"network": 2}}}}`
)

// addOwnerNetwork creates the owner's objects that each boot creates.
func addOwnerNetwork(ctx context.Context, host *testbed.Host) error {
	return errorOf(host.ExecInNetwork(ctx, "sh", "-ec", createOwnerNetwork))
}

// addOwnerFiles creates the owner's objects that survive a reboot.
func (m *machine) addOwnerFiles(ctx context.Context) error {
	config, err := m.writeSandboxConfig("owner")
	if err != nil {
		return err
	}
	return errorOf(m.host.Exec(ctx, "sh", "-ec", createOwnerFiles, m.disk.path(), config))
}

// writeSandboxConfig returns the path of a file for crictl runp.
func (m *machine) writeSandboxConfig(name string) (string, error) {
	file := filepath.Join(m.host.Dir(), name+"-sandbox.json")
	return file, os.WriteFile(file, fmt.Appendf(nil, hostSandbox, name), 0o644)
}

func (m *machine) verifyOwnerObjects(ctx context.Context) error {
	if _, err := m.host.ExecInNetwork(ctx, "sh", "-ec", verifyOwnerNetwork); err != nil {
		return fmt.Errorf("on %s: %w", m, err)
	}
	if _, err := m.host.Exec(ctx, "sh", "-ec", verifyOwnerFiles, m.disk.path()); err != nil {
		return fmt.Errorf("on %s: %w", m, err)
	}
	return nil
}
