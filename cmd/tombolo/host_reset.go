// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	upgradehost "github.com/tombolo-dev/tombolo/internal/feature/upgrade/host"
	hostinstall "github.com/tombolo-dev/tombolo/internal/hostd/install"
	hostreset "github.com/tombolo-dev/tombolo/internal/hostd/reset"
	"github.com/tombolo-dev/tombolo/internal/link/sshdial"
)

func newHostResetCommand(p *process) *cobra.Command {
	o := &memberOptions{}
	var force bool
	cmd := &cobra.Command{
		Use:   "reset",
		Short: "Remove Tombolo's pods, state and pod network from this machine",
		Long: `Removes what Tombolo put on this machine: its pods with their volumes, logs and cgroups, the root directory with the certificate
from 'tombolo host join' and the offline checkpoint, the pod network, and the binaries that ssh:// cached for the current user or
the user who ran sudo.

It keeps images, the data of hostPath, local and NFS volumes, other containers, the pods of other root directories, and the files that
you installed, such as /etc/tombolo, the systemd unit and this binary. IP forwarding stays enabled. After
'tombolo host install', use 'tombolo host uninstall', which also removes the units and Tombolo's containerd.

Drain the node and stop 'tombolo host' first; with ssh://, stop the node instead. The command can be repeated safely.`,
		Example: `  tombolo host reset

  # also kill the pods that a drain leaves, on a host with a config file
  tombolo host reset --force --config /etc/tombolo/host.yaml`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := usage(o.complete(cmd, p)); err != nil {
				return err
			}
			return o.reset(cmd.Context(), p, force)
		},
	}
	fs := cmd.Flags()
	fs.StringVar(&o.containerd, "containerd", defaultContainerdSocket, "containerd socket, as a path or unix:///path")
	fs.StringVar(&o.rootDir, "root", defaultRootDir, "Tombolo's state directory, which the command removes; must match --root of 'tombolo "+
		"host' or, for a host connected over SSH, --root-dir of 'tombolo node'")
	fs.StringVar(&o.podLogsDir, "pod-logs-dir", defaultPodLogsDir, "directory for pod logs; only the logs of Tombolo's pods are removed")
	fs.StringVar(&o.config, "config", "",
		"config file of 'tombolo host' (kind "+kindHost+"), which supplies the values for --containerd, --root and --pod-logs-dir")
	fs.BoolVar(&force, "force", false, "kill running pods without a grace period, and continue if containerd is unreachable")
	return cmd
}

func (o *memberOptions) reset(ctx context.Context, p *process, force bool) error {
	p.requireGracefulStop()
	report, err := o.machine(p).Reset(ctx, sshCacheDirs(p), force)
	if err == nil {
		err = removeUpgradeFiles(&report)
	}
	if err == nil {
		report.Left = append(report.Left, "images, the data of hostPath and local volumes, the files that you installed, and the IP forwarding setting")
		if o.containerd == hostinstall.Socket {
			report.Left = append(report.Left, "the units of tombolo host install, which tombolo host uninstall removes")
		}
	} else if ctx.Err() != nil { // a canceled context would otherwise count as a graceful shutdown
		err = errors.New("interrupted: run the command again to finish the reset")
	}
	for _, text := range report.Removed {
		fmt.Fprintf(p.stdout, "Removed %s.\n", text)
	}
	for _, text := range report.Left {
		fmt.Fprintf(p.stdout, "Left %s.\n", text)
	}
	return err
}

// removeUpgradeFiles removes what upgrades have stored beside this binary.
func removeUpgradeFiles(report *hostreset.Report) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir, err := upgradehost.RemoveFiles(self)
	if dir != "" && err == nil {
		report.Removed = append(report.Removed, dir)
	}
	return err
}

// sshCacheDirs returns the default ssh:// caches of the current user and the user who ran sudo, and the cache that this binary is in.
func sshCacheDirs(p *process) (dirs []string) {
	home, _ := p.lookupEnv("HOME")
	homes := []string{home}
	if name, ok := p.lookupEnv("SUDO_USER"); ok {
		if account, err := user.Lookup(name); err == nil {
			homes = append(homes, account.HomeDir)
		}
	}
	for _, home := range homes {
		if filepath.IsAbs(home) {
			dirs = append(dirs, filepath.Join(home, strings.TrimPrefix(sshdial.DefaultCacheDir, "~/")))
		}
	}
	if self, err := os.Executable(); err == nil && hostreset.CacheDirOf(self) != "" {
		dirs = append(dirs, hostreset.CacheDirOf(self))
	}
	return dirs
}
