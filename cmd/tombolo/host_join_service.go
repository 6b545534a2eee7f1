// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/spf13/pflag"

	"github.com/tombolo-dev/tombolo/cmd/tombolo/settings"
	poolhost "github.com/tombolo-dev/tombolo/internal/feature/pool/host"
	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

// serviceOptions are the flags of "tombolo host join" that install systemd units.
type serviceOptions struct {
	install         bool
	leaveOnShutdown bool
}

func (o *serviceOptions) addFlags(fs *pflag.FlagSet) {
	fs.BoolVar(&o.install, "install-service", false, "install this binary in /usr/local/bin, or in /opt/bin if that is read-only, and install, enable and start "+hostservice.HostUnit)
	fs.BoolVar(&o.leaveOnShutdown, "leave-on-shutdown", false, "also install "+hostservice.PoolUnit+", which leaves the pool when the machine shuts down and joins again at boot; stores the token in /etc/tombolo. Requires --install-service")
}

func (o *serviceOptions) check(rootDir string) []error {
	return append(
		errorIf(o.leaveOnShutdown && !o.install, "--leave-on-shutdown requires --install-service: set both or neither"),
		errorIf(o.install && strings.ContainsFunc(rootDir, unicode.IsControl), "--root %q: a systemd unit cannot name a path with control characters", rootDir)...)
}

// installService installs and starts the units of a host that has joined.
func (o *hostJoinOptions) installService(ctx context.Context, p *process, invitation string, j poolhost.Joiner) error {
	environment, err := o.serviceEnvironment(j.Record().Proxy)
	if err != nil {
		return err
	}
	service := hostservice.Service{RootDir: filepath.Clean(o.rootDir), Certificate: j.Member.Files.Pair(), Environment: environment}
	result := "The service " + hostservice.HostUnit + " is enabled and started."
	if o.service.leaveOnShutdown {
		if !j.Member.Exists() {
			return fmt.Errorf("--leave-on-shutdown applies only to a pool, but %s is a single node: repeat the command without it", o.address)
		}
		service.Invitation = invitation
		result += " The host leaves the pool at shutdown and joins again at boot."
	}
	if err := p.system.Install(ctx, service); err != nil {
		return fmt.Errorf("installing the service (the host has joined, and the command can be repeated): %w", err)
	}
	_, err = fmt.Fprintln(p.stdout, result)
	return err
}

// serviceEnvironment returns the settings of this join for the units. It omits defaults, which would override the owner's settings.
func (o *hostJoinOptions) serviceEnvironment(proxy string) (map[string]string, error) {
	environment := map[string]string{}
	set := func(flag, value, defaultValue string) {
		if value != defaultValue {
			environment[settings.EnvName(flag)] = value
		}
	}
	set("connect", o.address, "")
	set("root", o.rootDir, "")
	set("proxy", proxy, "")
	set("containerd", o.containerd, defaultContainerdSocket)
	set("pod-logs-dir", o.podLogsDir, defaultPodLogsDir)
	if o.config != "" {
		config, err := filepath.Abs(o.config)
		if err != nil {
			return nil, fmt.Errorf("--config: %w", err)
		}
		set("config", config, "")
	}
	return environment, nil
}
