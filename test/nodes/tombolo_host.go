// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/test/testbed"
)

// keepImages disables image garbage collection, because no registry has the testbed's images.
const keepImages = "--image-gc-high-threshold=100"

// NewJoiningHost returns the launcher of a host that joins a pool at an endpoint. Call Join, and then StartHostProcess.
func NewJoiningHost(host *testbed.Host, binary, endpoint string) *Tombolo {
	return &Tombolo{Setup: &Setup{Binary: binary}, Host: host, Reverse: true, Joins: true, Endpoint: endpoint}
}

// PathFlags returns the flags that give tombolo host, or one of its subcommands, the paths of this host.
func (l *Tombolo) PathFlags() []string {
	return []string{"--containerd", l.Host.ContainerdSocket(), "--root", l.RootDir(), "--pod-logs-dir", l.LogsDir()}
}

// HostCommand returns the command of tombolo host, for a caller that supervises the process by itself.
func (l *Tombolo) HostCommand(ctx context.Context) *exec.Cmd {
	args := slices.Concat(l.PathFlags(), l.Setup.logFlags(), []string{keepImages}, l.hostLinkFlags(), l.HostArgs)
	return l.hostSubcommand(ctx, l.HostWrapper, args)
}

// StartHostProcess starts tombolo host, and does not wait for its link.
func (l *Tombolo) StartHostProcess() (err error) {
	l.HostProcess, err = l.Host.Run("tombolo-host", l.HostCommand(context.Background()))
	return err
}

// Join runs tombolo host join with further flags, and returns its output.
func (l *Tombolo) Join(ctx context.Context, token string, args ...string) (string, error) {
	cmd := l.hostSubcommand(ctx, nil, append([]string{"join", "-", "--root", l.RootDir()}, args...))
	cmd.Stdin = strings.NewReader(token)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("tombolo host join: %w: %s", err, out)
	}
	return string(out), nil
}

func (l *Tombolo) hostSubcommand(ctx context.Context, wrapper, args []string) *exec.Cmd {
	line := slices.Concat(wrapper, []string{cmp.Or(l.HostBinary, l.Setup.Binary), "host"}, args)
	cmd := l.Host.Command(ctx, line[0], line[1:]...)
	cmd.Env = append(cmd.Env, l.HostEnv...)
	return cmd
}

func (l *Tombolo) hostLinkFlags() []string {
	var flags []string
	if !l.Joins {
		flags = []string{
			"--tls-cert-file", l.LinkFile("host-" + l.NodeName + ".crt"),
			"--tls-private-key-file", l.LinkFile("host-" + l.NodeName + ".key"),
			"--client-ca-file", l.LinkFile("ca.crt"),
		}
	}
	switch {
	case l.Endpoint != "":
		return append(flags, "--connect", l.Endpoint)
	case l.Reverse:
		return append(flags, "--connect", l.ListenAddress())
	}
	if l.Setup.Debug {
		flags = append(flags, "--metrics-address", net.JoinHostPort(l.hostAddress().String(), HostMetricsPort))
	}
	return append(flags, "--listen", l.LinkAddress())
}
