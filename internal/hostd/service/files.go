// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package service

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/tombolo-dev/tombolo/deploy/systemd"
)

// The names of the units.
const (
	HostUnit = "tombolo-host.service"
	PoolUnit = "tombolo-pool.service"
	// ContainerdUnit is the containerd instance of "tombolo host install", and SystemContainerdUnit the machine's own.
	ContainerdUnit       = "tombolo-containerd.service"
	SystemContainerdUnit = "containerd.service"
)

// ContainerdSocket is the socket of ContainerdUnit.
const ContainerdSocket = "/run/tombolo-containerd/containerd.sock"

// BinDirs returns the PATH of a systemd service, in which containerd looks for its shim and runc.
func BinDirs() []string {
	return []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}
}

// The installed files, relative to System.Root. The units refer to the first three.
const (
	binaryPath      = "usr/local/bin/tombolo"
	environmentPath = "etc/tombolo/joined.env"
	tokenPath       = "etc/tombolo/pool-token" //nolint:gosec // a path, not a credential
	unitDir         = "etc/systemd/system/"
	dropInPath      = unitDir + HostUnit + ".d/joined.conf"
	// scopeDropInPath applies to every scope whose name starts with cri-containerd-.
	scopeDropInPath = unitDir + "cri-containerd-.scope.d/tombolo-pool.conf"
)

// fallbackBinaryPath replaces binaryPath where /usr is read-only, as on Flatcar.
const fallbackBinaryPath = "opt/bin/tombolo"

// restartMarkerPath exists from the first change of a file until the restart, so that a run that was killed in between is completed.
const restartMarkerPath = "run/tombolo-host.restart"

// scopeDropIn matters with the systemd cgroup driver, where each container is a scope that systemd stops at shutdown.
const scopeDropIn = `# Installed by tombolo host join --leave-on-shutdown. systemd stops the containers only after the node has been drained.
[Unit]
Before=` + PoolUnit + "\n"

// Service describes what to install.
type Service struct {
	// RootDir is the host's root directory, and Certificate the file without which the host cannot start.
	RootDir, Certificate string
	// Environment holds the variables that configure the tombolo commands in the units.
	Environment map[string]string
	// Invitation is TOKEN@HOST:PORT. If it is set, the host leaves its pool at a power-off, and then joins with this token.
	Invitation string
	// OwnContainerd makes the units depend on ContainerdUnit instead of SystemContainerdUnit.
	OwnContainerd bool
}

type file struct {
	path    string
	content []byte
	mode    fs.FileMode
}

// hostFiles returns the files that the host process depends on, except for the binary.
func (s Service) hostFiles(binary string) []file {
	environment := []byte("# tombolo host join --install-service rewrites this file. Add your own settings to /etc/tombolo/environment.\n")
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		environment = fmt.Appendf(environment, "%s=%s\n", name, quote(s.Environment[name]))
	}
	dropIn := fmt.Sprintf("%s\n[Unit]\nRequiresMountsFor=%s\nConditionPathExists=%s\n",
		s.adapt(systemd.JoinedDropIn, binary), escapeSpecifiers(quote(s.RootDir)), escapeSpecifiers(s.Certificate))
	return []file{
		{environmentPath, environment, 0o600}, // a proxy URL can contain a password
		{dropInPath, []byte(dropIn), 0o644},
		{unitDir + HostUnit, []byte(s.adapt(systemd.HostUnit, binary)), 0o644},
	}
}

// poolFiles returns the files of PoolUnit.
func (s Service) poolFiles(binary string) []file {
	return []file{
		{tokenPath, []byte(s.Invitation + "\n"), 0o600},
		{scopeDropInPath, []byte(scopeDropIn), 0o644},
		{unitDir + PoolUnit, []byte(s.adapt(systemd.PoolUnit, binary)), 0o644},
	}
}

// adapt returns a unit that runs the binary at this path, and depends on the containerd that runs the pods.
func (s Service) adapt(unit, binary string) string {
	if s.OwnContainerd {
		unit = strings.ReplaceAll(unit, SystemContainerdUnit, ContainerdUnit)
	}
	return strings.ReplaceAll(unit, binaryPath, binary)
}

// quote returns text as one word of a unit file or an environment file.
func quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
}

func escapeSpecifiers(text string) string { return strings.ReplaceAll(text, "%", "%%") }
