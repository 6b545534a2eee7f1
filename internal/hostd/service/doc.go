// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package service installs, starts and removes the systemd units of a joined host, for "tombolo host join --install-service" and
// package install.
//
// The units come from deploy/systemd. Their settings are in files of this package's own, so /etc/tombolo/environment stays the owner's.
//
// # Files
//
// A join checks that it can write these files before it uses its token.
//
//   - /usr/local/bin/tombolo is the binary that ran the command. If that directory is read-only, the binary is /opt/bin/tombolo, and the
//     units name that path.
//   - /etc/systemd/system/tombolo-host.service is the unit. Its drop-in joined.conf also has the dependency on the root directory.
//   - /etc/tombolo/joined.env has the address, the root directory, the proxy, and --containerd, --pod-logs-dir, --config, --allow-upgrades,
//     --block-metadata and --site-cidr if they are set. "tombolo host install" adds its offline flags and --scratch-dir. A repeated
//     command keeps the owner's earlier opt-ins and --config (docs/host-upgrades.md). TOMBOLO_ALLOW_UPGRADES_SET_BY is "owner" or "profile".
//
// joined.env overrides /etc/tombolo/environment, and both override a config file. To let a config file decide a setting such as
// allowUpgrades, the owner repeats the installation with --config and without the flag.
//
// For host upgrades, the binary's directory must be writable, and have room for two more copies of the binary. Several host processes on
// one machine each need their own binary.
//
// --leave-on-shutdown adds these:
//
//   - /etc/systemd/system/tombolo-pool.service runs "tombolo host leave" at a power-off, before tombolo-host and containerd stop, and
//     "tombolo host join" at the next boot. Both commands get systemd.PoolUnitVariable. A reboot, or stopping a unit, keeps the Node.
//   - /etc/systemd/system/cri-containerd-.scope.d/tombolo-pool.conf keeps systemd from stopping the containers before the drain has ended.
//   - /etc/tombolo/pool-token is the token for the join at the next boot. An autoscaler's machine has none, because the drop-in
//     joinscript.AutoscaledDropInPath from its user data replaces both commands of the unit.
//
// A pending join has these. Its end removes only the script, without which the unit does nothing.
//
//   - /etc/systemd/system/tombolo-join.service runs /etc/tombolo/pending-join.sh, which has the token and is private to root.
//   - /etc/systemd/system-preset/10-tombolo-join.preset, only with --join-at-boot.
package service
