// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const forwardingSysctl = "/proc/sys/net/ipv4/ip_forward"

func (i *Installer) forwardingIsOff() bool {
	value, _ := os.ReadFile(i.path(forwardingSysctl))
	return strings.TrimSpace(string(value)) == "0"
}

// restoreForwarding disables the IPv4 forwarding that the pod network enabled. A second interface, such as the bridge of a Docker that
// was installed since, may depend on it.
func (i *Installer) restoreForwarding() {
	if !i.record.ForwardingWasOff || i.forwardingIsOff() {
		return
	}
	const loopbackAndUplink = 2
	if interfaces, _ := filepath.Glob(i.path("/sys/class/net/*/ifindex")); len(interfaces) != loopbackAndUplink {
		i.progress("Left IP forwarding enabled, because other interfaces may need it. To disable it: sysctl net.ipv4.ip_forward=0")
	} else if err := os.WriteFile(i.path(forwardingSysctl), []byte("0\n"), 0o600); err != nil {
		i.Warn(fmt.Errorf("disabling IP forwarding: %w", err))
	}
}
