// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scratch

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
)

// The directories on the disk.
const (
	PodsDir       = "tombolo-pods"
	ContainerdDir = "tombolo-containerd"
)

// Check returns an error with the remedy unless a disk is mounted at dir.
func Check(dir string) error {
	mounted, err := mountinfo.Mounted(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("checking the scratch directory (--scratch-dir): %w", err)
	}
	if !mounted {
		return fmt.Errorf("the scratch directory %s (--scratch-dir) is not a mount point: mount its disk, after formatting it if it was erased", dir)
	}
	return nil
}

// Disk is a host's scratch disk. It is safe for concurrent use.
type Disk struct {
	// Dir is where the owner mounts the disk. It is empty if the host has none.
	Dir string
	// Target is the directory for the pods in the root directory.
	Target string
	Logger *slog.Logger

	mu    sync.Mutex
	bound bool
}

// Bind mounts the disk's directory for the pods on Target, unless that has been done. The mount outlives the process.
func (d *Disk) Bind() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.Dir == "" || d.bound {
		return nil
	}
	err := d.bind()
	d.bound = err == nil
	return err
}

func (d *Disk) bind() error {
	if err := os.MkdirAll(d.Target, 0o750); err != nil {
		return err
	}
	if mounted, err := mountinfo.Mounted(d.Target); err != nil || mounted {
		return err
	}
	if pods, _ := os.ReadDir(d.Target); len(pods) > 0 { // the mount would hide their volumes
		d.Logger.Warn("Not using the scratch directory, because pods have their directories on another disk; "+
			"drain the Node including its DaemonSets, and restart this process", "dir", d.Target)
		return nil
	}
	if err := Check(d.Dir); err != nil {
		return err
	}
	source := filepath.Join(d.Dir, PodsDir)
	if err := os.MkdirAll(source, 0o750); err != nil {
		return fmt.Errorf("preparing the scratch directory (--scratch-dir): %w", err)
	}
	if err := unix.Mount(source, d.Target, "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("mounting %s on %s: %w", source, d.Target, err)
	}
	// In the disk's peer group, the pods' Secrets would also appear below Dir. CSI drivers need a shared mount.
	for _, propagation := range []uintptr{unix.MS_PRIVATE, unix.MS_SHARED} {
		if err := unix.Mount("", d.Target, "", propagation, ""); err != nil {
			return fmt.Errorf("changing the propagation of %s: %w", d.Target, err)
		}
	}
	return nil
}

// Unbind undoes Bind for a target without pods. It leaves any other mount alone.
func Unbind(target string) error {
	target, err := filepath.EvalSymlinks(target)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	mounts, err := mountinfo.GetMounts(mountinfo.SingleEntryFilter(target))
	if err != nil {
		return fmt.Errorf("reading the mount table: %w", err)
	}
	if !slices.ContainsFunc(mounts, func(m *mountinfo.Info) bool { return filepath.Base(m.Root) == PodsDir }) {
		return nil
	}
	if err := unix.Unmount(target, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmounting %s: %w", target, err)
	}
	return nil
}
