// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/internal/hostd/daemon"
)

// memberOptions are the flags that locate a host's identity and pods, for the commands that join, leave and reset.
type memberOptions struct {
	rootDir    string
	containerd string
	podLogsDir string
	config     string
}

func (o *memberOptions) addFlags(fs *pflag.FlagSet) {
	fs.StringVar(&o.rootDir, "root", defaultRootDir, "root directory for Tombolo's state on this machine; must match --root of tombolo host")
	fs.StringVar(&o.containerd, "containerd", defaultContainerdSocket, "containerd socket, as for tombolo host")
	fs.StringVar(&o.podLogsDir, "pod-logs-dir", defaultPodLogsDir, "directory for pod logs, as for tombolo host")
	fs.StringVar(&o.config, "config", "", "config file of tombolo host (kind "+kindHost+"), from which the flags that both commands have are read")
}

// complete fills the unset flags from --config and validates these.
func (o *memberOptions) complete(cmd *cobra.Command) []error {
	if err := applyHostConfig(cmd, o.config); err != nil {
		return []error{err}
	}
	o.containerd = socketPath(o.containerd)
	return slices.Concat(checkAbsolute("root", o.rootDir), checkAbsolute("containerd", o.containerd), checkAbsolute("pod-logs-dir", o.podLogsDir))
}

func (o *memberOptions) machine(p *process) daemon.Machine {
	return daemon.Machine{Socket: o.containerd, RootDir: o.rootDir, PodLogsDir: o.podLogsDir, Clock: p.clock}
}
