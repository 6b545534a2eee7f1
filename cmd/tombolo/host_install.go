// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"github.com/spf13/cobra"

	hostinstall "github.com/tombolo-dev/tombolo/internal/hostd/install"
	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

func newHostInstallCommand(p *process) *cobra.Command {
	o := &hostJoinOptions{service: serviceOptions{install: true}}
	cmd := &cobra.Command{
		Use:   "install TOKEN@ENDPOINT",
		Short: "Turn this machine into a node: provide containerd, join, and start the service",
		Long: `Checks the kernel and the disk, joins as 'tombolo host join --install-service' does, provides containerd, and waits until the host
is connected. It needs root and systemd. Pass '-' to read the token from stdin, which keeps it out of the process list.

A containerd that serves CRI is used unchanged. Otherwise the command runs a separate instance, tombolo-containerd.service, and
first installs the containerd package with apt-get, dnf or zypper if the machine has none. Docker is not affected.

The command can be repeated, and restarts no container. A newer binary upgrades the service. 'tombolo host uninstall' undoes it.`,
		Example: `  tombolo host install - < token

  # a spot machine behind a proxy
  tombolo host install - --leave-on-shutdown --proxy http://proxy.example.com:3128 < token`,
		Args: oneInvitation,
		RunE: func(cmd *cobra.Command, args []string) error {
			j, err := o.joiner(cmd, p, args[0])
			if err != nil {
				return err
			}
			p.requireGracefulStop()
			return explainInterruption(cmd.Context(), o.installer(p).Install(cmd.Context(), hostinstall.Options{
				Joiner: j, Timeout: o.timeout, ChosenSocket: isSet(cmd.Flags().Lookup("containerd")) && o.containerd != hostinstall.Socket,
				Service: func(socket string) (hostservice.Service, error) {
					o.containerd = socket
					return o.newService(p, j)
				},
			}))
		},
	}
	o.addFlags(cmd.Flags())
	cmd.Flags().Lookup("containerd").Usage = "socket of a containerd that serves CRI; if unset, the command finds or provides one"
	cmd.Flags().BoolVar(&o.service.leaveOnShutdown, "leave-on-shutdown", false, "leave the pool when the machine shuts down, and join again at boot; stores the token in /etc/tombolo")
	return cmd
}

func newHostUninstallCommand(p *process) *cobra.Command {
	o := &hostLeaveOptions{}
	cmd := &cobra.Command{
		Use:   "uninstall",
		Short: "Leave the pool and remove Tombolo from this machine",
		Long: `Undoes 'tombolo host install' or 'tombolo host join --install-service'. Leaves the pool as 'tombolo host leave' does, and removes
what 'tombolo host reset' removes, the systemd units, tombolo-containerd.service with its images, and the installed binary.

It keeps the containerd package, everything in another containerd except for Tombolo's pods, the data of hostPath and local volumes,
and the files that you added to /etc/tombolo. It disables IPv4 forwarding if that was off before and the machine has only one
network interface. The command can be repeated after an interruption.`,
		Example: `  tombolo host uninstall

  # the pool no longer exists
  tombolo host uninstall --force --timeout 0s`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.validate(cmd, p); err != nil {
				return err
			}
			p.requireGracefulStop()
			return explainInterruption(cmd.Context(), o.installer(p).Uninstall(cmd.Context(), o.leaveOptions(p)))
		},
	}
	o.addFlags(cmd.Flags())
	cmd.Flags().BoolVar(&o.force, "force", false, "continue if the pool or containerd cannot be reached, and kill running pods; the pool frees the slot after its releaseAfter")
	return cmd
}

func (o *memberOptions) installer(p *process) *hostinstall.Installer {
	return &hostinstall.Installer{System: p.system, Effects: p.effects, Machine: o.machine(p), Out: p.stdout, Warn: p.warn}
}
