// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package vm

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	_ "embed" // the scripts
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

//go:embed image/build.sh
var buildScript string

//go:embed image/init.sh
var initScript string

// packages returns the packages that are installed in addition to Debian's essential ones. containerd and the other host software come from
// the parts, or from the image's apt repository.
func packages() []string {
	return []string{
		"systemd-sysv", "dbus", "apparmor", "kmod", "iproute2", "iptables", "mount", "openssh-server", "procps", "util-linux",
		"apt", "ca-certificates", "curl", "nftables", "sudo",
	}
}

// image is a machine's boot image.
type image struct{ dir, arch string }

// system selects an image. The suite and the architecture default to those of the machine that runs the tests.
type system struct {
	suite, arch string
	// extra are additional packages.
	extra []string
}

func (i image) disk() string   { return filepath.Join(i.dir, "disk.ext4") }
func (i image) kernel() string { return filepath.Join(i.dir, "vmlinuz") }
func (i image) initrd() string { return filepath.Join(i.dir, "initrd") }

// repository is a flat apt repository with Debian's containerd and the packages that it needs on this image.
func (i image) repository() string { return filepath.Join(i.dir, "apt") }

// containerRoot is a directory with busybox, nginx and its libraries, for container images of the machine's architecture.
func (i image) containerRoot() string { return filepath.Join(i.dir, "container") }

// packageList returns the packages of an image with extra ones, in mmdebstrap's format.
func packageList(extra []string) string { return strings.Join(append(packages(), extra...), ",") }

// imageKey is a hash of an image's inputs.
func imageKey(suite, arch string, extra ...string) string {
	h := sha256.New()
	for _, field := range []string{suite, arch, packageList(extra), buildScript, initScript} {
		fmt.Fprintf(h, "%d:%s", len(field), field)
	}
	return hex.EncodeToString(h.Sum(nil))[:12]
}

// buildTimeout bounds an image build, which takes two or three minutes on an idle machine, and several times as long for another
// architecture.
const buildTimeout = time.Hour

// provideImage returns the image from the cache directory, and builds it if it is missing. It writes each step to log. Each set of
// extra packages has its own image.
func provideImage(ctx context.Context, cache string, log io.Writer, s system) (image, error) {
	ownSuite, files, err := sources("/")
	if err != nil {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	s.suite, s.arch = cmp.Or(s.suite, ownSuite), cmp.Or(s.arch, runtime.GOARCH)
	img := image{dir: filepath.Join(cache, "vm", imageKey(s.suite, s.arch, s.extra...)), arch: s.arch}
	if _, err := os.Stat(img.dir); err == nil {
		return img, nil
	}
	for _, dir := range []string{filepath.Dir(img.dir), filepath.Join(cache, "logs")} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return image{}, fmt.Errorf("building the VM image: %w", err)
		}
	}
	// The atomic rename ensures that an existing image is complete, whichever process built it.
	work, err := os.MkdirTemp(filepath.Dir(img.dir), filepath.Base(img.dir)+".*.part")
	if err != nil {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	defer os.RemoveAll(work)
	if err := os.Chmod(work, 0o755); err != nil {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	files, err = copySources(files, work, ownSuite, s.suite)
	if err != nil {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	if err := build(ctx, work, filepath.Join(cache, "logs", "vm-image.log"), s, files, log); err != nil {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	if err := os.Rename(work, img.dir); err != nil && !errors.Is(err, os.ErrExist) {
		return image{}, fmt.Errorf("building the VM image: %w", err)
	}
	return img, nil
}

// build runs the script in new namespaces, so that its mounts and processes never outlive it.
func build(ctx context.Context, work, logFile string, s system, files []string, progress io.Writer) error {
	begin := time.Now()
	scripts := map[string]string{"build.sh": buildScript, "init.sh": initScript}
	for name, text := range scripts {
		if err := os.WriteFile(filepath.Join(work, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	log, err := os.Create(logFile)
	if err != nil {
		return err
	}
	defer log.Close()
	ctx, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "unshare", append([]string{
		"--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc",
		"sh", filepath.Join(work, "build.sh"), work, s.suite, s.arch, packageList(s.extra), filepath.Join(work, "init.sh"),
	}, files...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Stderr = log
	steps, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	for scanner := bufio.NewScanner(steps); scanner.Scan(); {
		fmt.Fprintf(progress, "virtual machine: %s (%.0f s)\n", scanner.Text(), time.Since(begin).Seconds())
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("%w, log: %s, last lines:\n%s", errors.Join(err, context.Cause(ctx)), logFile, tail(logFile, 15))
	}
	for name := range scripts {
		if err := os.Remove(filepath.Join(work, name)); err != nil {
			return err
		}
	}
	fmt.Fprintf(progress, "virtual machine: built (%.0f s)\n", time.Since(begin).Seconds())
	return nil
}

// tail returns the last n lines of a file.
func tail(name string, n int) string {
	data, err := os.ReadFile(name)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimRight(string(data), "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
