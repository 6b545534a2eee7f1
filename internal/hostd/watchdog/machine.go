// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package watchdog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	versionapi "github.com/containerd/containerd/api/services/version/v1"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/types/known/emptypb"

	hostservice "github.com/tombolo-dev/tombolo/internal/hostd/service"
)

// commandTimeout exceeds systemd's default timeout for the start of a unit.
const commandTimeout = 2 * time.Minute

// packageLocks are the files on which dpkg and rpm hold a POSIX lock while they change packages.
var packageLocks = []string{"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock"}

// localMachine implements machine.
type localMachine struct {
	socket  string
	version versionapi.VersionClient
	locks   []string

	// command is the command line of the containerd whose socket has the stamp socketStamp. It is nil if it is unknown.
	command     []string
	socketStamp string
}

// stamp returns a text that changes when a file is created, replaced, modified or removed.
func stamp(path string) string {
	var stat unix.Stat_t
	if unix.Stat(path, &stat) != nil {
		return "-"
	}
	return fmt.Sprint(stat.Ino, stat.Size, stat.Ctim)
}

// Fingerprint implements machine.
func (m *localMachine) Fingerprint(ctx context.Context) string {
	if current := stamp(m.socket); current != m.socketStamp {
		command, err := serverCommand(ctx, m.socket)
		if err != nil {
			return "down"
		}
		m.command = command
		m.socketStamp = current
	}
	stamps := []string{m.socketStamp}
	dirs := hostservice.BinDirs()
	if m.command != nil {
		stamps = append(stamps, stamp(m.command[0]))
		dirs = append(dirs, filepath.Dir(m.command[0]))
	}
	for _, dir := range dirs {
		stamps = append(stamps, stamp(dir+"/containerd-shim-runc-v2"), stamp(dir+"/runc"))
	}
	return strings.Join(stamps, ",")
}

// serverCommand returns the command line of the process that listens on a socket, or nil unless that is a containerd of this user which
// was started by its path. The link /proc/PID/exe would need CAP_SYS_PTRACE, which the host's unit lacks.
func serverCommand(ctx context.Context, socket string) ([]string, error) {
	conn, err := (&net.Dialer{Timeout: followPeriod}).DialUnix(ctx, "unix", nil, &net.UnixAddr{Name: socket, Net: "unix"})
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	var peer *unix.Ucred
	controlErr := raw.Control(func(fd uintptr) { peer, err = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED) })
	if err := errors.Join(controlErr, err); err != nil {
		return nil, err
	}
	line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", peer.Pid)) // the PID is 0 for a process in another PID namespace
	command := strings.Split(strings.TrimRight(string(line), "\x00"), "\x00")
	if int(peer.Uid) != os.Geteuid() || !filepath.IsAbs(command[0]) || filepath.Base(command[0]) != "containerd" {
		return nil, nil
	}
	return command, nil
}

// PackageManagerRuns implements machine. It only queries the locks, so it cannot make a package manager fail.
func (m *localMachine) PackageManagerRuns() bool {
	return slices.ContainsFunc(m.locks, func(path string) bool {
		file, err := os.Open(path)
		if err != nil {
			return false
		}
		defer file.Close()
		lock := unix.Flock_t{Type: unix.F_RDLCK}
		return unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
	})
}

// Compare implements machine. The revision is part of a version, because a distribution's security update changes only that.
func (m *localMachine) Compare(ctx context.Context) (comparison, error) {
	if m.command == nil {
		return comparison{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	running, err := m.version.Version(ctx, &emptypb.Empty{})
	if err != nil {
		return comparison{}, fmt.Errorf("getting containerd's version: %w", err)
	}
	output, err := runCommand(ctx, m.command[0], "--version")
	if err != nil {
		return comparison{}, err
	}
	const nameAndPackage = 2
	fields := strings.Fields(output)
	if len(fields) <= nameAndPackage {
		return comparison{}, fmt.Errorf("%s printed the version %q", m.command[0], output)
	}
	return comparison{
		running:   strings.Join(strings.Fields(running.GetVersion()+" "+running.GetRevision()), " "),
		installed: strings.Join(fields[nameAndPackage:], " "),
		own:       filepath.Clean(m.socket) == hostservice.ContainerdSocket,
	}, nil
}

// Try implements machine. "config dump" checks the settings that the trial replaces, and its errors name the owner's files.
func (m *localMachine) Try(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	if _, err := runCommand(ctx, m.command[0], slices.Concat(m.command[1:], []string{"config", "dump"})...); err != nil {
		return err
	}
	return runTrial(ctx, m.command[0], configPath(m.command))
}

// configPath returns the configuration file of a containerd with this command line.
func configPath(command []string) string {
	for i, argument := range command {
		name, value, hasValue := strings.Cut(argument, "=")
		switch {
		case name != "--config" && name != "-c":
		case hasValue:
			return value
		case i+1 < len(command):
			return command[i+1]
		}
	}
	return "/etc/containerd/config.toml"
}

// Restart implements machine.
func (m *localMachine) Restart(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	_, err := runCommand(ctx, "systemctl", "restart", hostservice.ContainerdUnit)
	return err
}

// runCommand returns a command's stdout. The error has the last line of its stderr.
func runCommand(ctx context.Context, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...) //nolint:gosec // the binary is systemctl, or the containerd that this user runs
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("running %s: %w: %s", filepath.Base(name), err, lastLine(stderr.String()))
	}
	return string(output), nil
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndex(text, "\n")+1:]
}
