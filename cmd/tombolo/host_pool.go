// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/host/local/podcgroup"
	networkhost "github.com/tombolo-dev/tombolo/internal/feature/network/host"
	poolhost "github.com/tombolo-dev/tombolo/internal/feature/pool/host"
	hostreset "github.com/tombolo-dev/tombolo/internal/hostd/reset"
	"github.com/tombolo-dev/tombolo/link"
	"github.com/tombolo-dev/tombolo/link/join"
)

// memberOptions are the flags that locate a host's identity and pods, for the commands that join and leave.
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

func (o *memberOptions) membership(p *process) poolhost.Membership {
	return poolhost.Membership{
		Files:      joinedFiles(o.rootDir, p.clock),
		RemoveNode: func(ctx context.Context) error { return o.removeNode(ctx, p) },
	}
}

func (o *memberOptions) removeNode(ctx context.Context, p *process) error {
	client, closeClient, err := dialContainerd(p, o.containerd)
	if err != nil {
		return err
	}
	defer closeClient()
	rootDir := filepath.Clean(o.rootDir)
	return hostreset.RemoveNode(ctx, hostreset.Options{
		RootDir: rootDir, PodLogsDir: filepath.Clean(o.podLogsDir), Runtime: client, Cgroups: podcgroup.Existing(),
		RemoveNetwork: func(ctx context.Context) error {
			cni, _ := client.CNIConfig(ctx)
			if cni.ConfDir == "" {
				return nil // unlike a reset, this does not guess the directories; the next node reconfigures the network
			}
			return networkhost.Remove(ctx, networkhost.RemoveOptions{RootDir: rootDir, CNI: cni})
		},
	})
}

// joinedCertificates loads the identity that "tombolo host join" stored.
func joinedCertificates(files join.Files) (*link.Certificates, error) {
	return link.LoadCertificates(link.Files{CAFile: files.Authority(), CertFile: files.Pair(), KeyFile: files.Pair()}, nil)
}

// runJoined is run for a host with the certificate from "tombolo host join", which may be a pool's.
func (o *hostOptions) runJoined(ctx context.Context, p *process, logger *slog.Logger) error {
	member := memberOptions{rootDir: o.rootDir, containerd: o.containerd, podLogsDir: o.podLogsDir}
	return member.membership(p).Serve(ctx, logger, func(ctx context.Context, revoked func()) error {
		o.connect.revoked = revoked
		return o.run(ctx, p, logger)
	})
}
