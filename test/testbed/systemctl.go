// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	_ "embed" // for the script
	"fmt"
	"path/filepath"
	"strings"
)

//go:embed systemctl.sh
var systemctl string

// installerSetup takes the host's directory for changes, and the text of systemctl.
const installerSetup = `mkdir -p "$1/usr" "$1/.work/usr" /run/systemd/system /run/containerd /etc/systemd/system
mount -t overlay -o lowerdir=/usr,upperdir="$1/usr",workdir="$1/.work/usr" overlay /usr
printf %s "$2" >/usr/local/bin/systemctl
chmod 755 /usr/local/bin/systemctl
ln -s "$CONTAINERD_ADDRESS" /run/containerd/containerd.sock`

// PrepareForInstaller lets an installer such as kubeadm or tombolo host install run on the host. The host gets its own /usr,
// containerd's default socket, and a stand-in for systemctl that logs each service to <LogDir>/<host>-<service>.log.
func (h *Host) PrepareForInstaller(ctx context.Context) error {
	script := strings.NewReplacer(
		"@PATH@", h.cluster.Bin()+":/usr/local/bin:/usr/sbin:/usr/bin",
		"@LOG_PREFIX@", filepath.Join(h.cluster.LogDir(), h.name+"-"),
	).Replace(systemctl)
	setup := installerSetup
	if h.opts.Bare { // the overlay uncovers the firewall tools
		setup += "\n" + bareSetup
	}
	if _, err := h.Exec(ctx, "sh", "-ec", setup, "sh", h.Changes(), script); err != nil {
		return fmt.Errorf("preparing %s for an installer: %w", h.name, err)
	}
	return nil
}
