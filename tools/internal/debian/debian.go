// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package debian

import (
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A probe is a file or a command that exists when the package is there.
type probe struct {
	command string
	files   []string // glob patterns; one match is enough
	static  bool     // only a file that needs no dynamic loader counts
}

// known returns how the presence of each package is seen.
func known() map[string]probe {
	return map[string]probe{
		"arch-test":                 {command: "arch-test"},
		"bash-static":               {files: []string{"/bin/bash-static", "/usr/bin/bash-static"}, static: true},
		"bind9-dnsutils":            {files: []string{"/usr/bin/dig"}},
		"busybox-static":            {files: []string{"/bin/busybox", "/usr/bin/busybox"}, static: true}, // the package busybox is not
		"bpftool":                   {command: "bpftool"},
		"buildah":                   {command: "buildah"},
		"ca-certificates":           {files: []string{"/etc/ssl/certs/ca-certificates.crt"}},
		"clang-19":                  {command: "clang-19"},
		"curl":                      {files: []string{"/usr/bin/curl"}},
		"dbus-daemon":               {command: "dbus-daemon"},
		"dpkg-dev":                  {command: "dpkg-scanpackages"},
		"e2fsprogs":                 {command: "mkfs.ext4"},
		"gcc":                       {command: "gcc"},
		"iproute2":                  {command: "ip"},
		"ipset":                     {command: "ipset"},
		"zstd":                      {command: "zstd"},
		"iptables":                  {command: "iptables"},
		"libc6-dev":                 {files: []string{"/usr/lib/*/libc.a", "/usr/lib*/libc.a"}},
		"liblua5.3-0":               {files: []string{"/usr/lib/*/liblua5.3.so.0", "/usr/sbin/haproxy"}},
		"libopentracing-c-wrapper0": {files: []string{"/usr/lib/*/libopentracing-c-wrapper.so.0", "/usr/sbin/haproxy"}},
		"libseccomp-dev":            {files: []string{"/usr/lib/*/libseccomp.a", "/usr/lib*/libseccomp.a"}},
		"libwrap0":                  {files: []string{"/usr/lib/*/libwrap.so.0", "/usr/sbin/sshd"}}, // the machine's own sshd has its libraries
		"make":                      {command: "make"},
		"mmdebstrap":                {command: "mmdebstrap"},
		"mount":                     {command: "umount"},
		"netcat-openbsd":            {files: []string{"/bin/nc.openbsd", "/usr/bin/nc.openbsd"}},
		"nftables":                  {command: "nft"},
		"openssh-client":            {command: "ssh-keygen"},
		"pkg-config":                {command: "pkg-config"},
		"qemu-system-arm":           {command: "qemu-system-aarch64"},
		"qemu-system-x86":           {command: "qemu-system-x86_64"},
		"qemu-user-static":          {files: []string{"/usr/lib/binfmt.d/qemu-aarch64.conf"}},
		"sudo":                      {command: "sudo"},
		"tinyproxy-bin":             {command: "tinyproxy"},
		"util-linux":                {command: "nsenter"},
		"wget":                      {command: "wget"},
	}
}

// Missing returns those of the packages that are not there, sorted. An unknown name is an error of the caller.
func Missing(packages []string) ([]string, error) {
	var missing []string
	for _, name := range packages {
		p, ok := known()[name]
		if !ok {
			return nil, fmt.Errorf("system package %q has no probe", name)
		}
		if !p.present() {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	return slices.Compact(missing), nil
}

func (p probe) present() bool {
	if p.command != "" {
		// The system folders are not on every user's PATH.
		for _, dir := range append(filepath.SplitList(os.Getenv("PATH")), "/usr/sbin", "/sbin") {
			if info, err := os.Stat(filepath.Join(dir, p.command)); err == nil && info.Mode().IsRegular() {
				return true
			}
		}
		return false
	}
	return slices.ContainsFunc(p.files, func(pattern string) bool {
		matches, err := filepath.Glob(pattern)
		return err == nil && slices.ContainsFunc(matches, func(name string) bool { return !p.static || isStatic(name) })
	})
}

func isStatic(name string) bool {
	f, err := elf.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	return !slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}

// Ensure installs the missing packages, and writes progress and apt-get's output to out. If it cannot install, its error names the
// packages, so that the user can.
func Ensure(ctx context.Context, packages []string, out io.Writer) error {
	missing, err := Missing(packages)
	if err != nil || len(missing) == 0 {
		return err
	}
	list := strings.Join(missing, " ")
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("system packages are missing and this is not Debian: install what Debian calls %s", list)
	}
	if os.Geteuid() != 0 {
		return fmt.Errorf("system packages are missing: run as root, or first apt-get install %s", list)
	}

	fmt.Fprintf(out, "installing system packages: %s\n", list)
	if err := update(ctx, out); err != nil {
		return fmt.Errorf("updating the package lists to install %s: %w", list, err)
	}
	if err := aptGet(ctx, "", out, append([]string{"install", "--yes", "--no-install-recommends"}, missing...)...); err != nil {
		return fmt.Errorf("installing system packages %s: %w", list, err)
	}
	if still, err := Missing(missing); err != nil || len(still) > 0 {
		return errors.Join(err, fmt.Errorf("system packages installed but not found: %s", strings.Join(still, " ")))
	}
	return nil
}

// aptGet runs apt-get in dir. It waits for dpkg's lock, which another apt-get may hold.
func aptGet(ctx context.Context, dir string, out io.Writer, args ...string) error {
	cmd := exec.CommandContext(ctx, "apt-get", append([]string{"-q", "-o", "DPkg::Lock::Timeout=300"}, args...)...)
	cmd.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out, out
	return cmd.Run()
}

func update(ctx context.Context, out io.Writer) error {
	if err := awaitLists(ctx); err != nil {
		return err
	}
	return aptGet(ctx, "", out, "update")
}

// listsLock is the lock of apt-get update, which does not wait for it. A machine holds it after its first boot.
const listsLock = "/var/lib/apt/lists/lock"

func awaitLists(ctx context.Context) error {
	file, err := os.OpenFile(listsLock, os.O_RDWR, 0)
	if err != nil {
		return nil // the lists were never updated, or apt-get will report the cause
	}
	defer file.Close()
	for {
		lock := syscall.Flock_t{Type: syscall.F_WRLCK}
		if err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock); err != nil || lock.Type == syscall.F_UNLCK {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
}
