// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rootmount

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// Mount is the mount that contains a directory.
type Mount struct {
	Dir string

	// failure is why Share failed.
	failure error
	// bound is set if Share created the mount.
	bound bool
}

// Shared reports whether the mount is shared. If it is not, the error is the reason, if one is known.
func (m *Mount) Shared() (bool, error) {
	_, mount, err := containingMount(m.Dir)
	if err != nil || isShared(mount) {
		return err == nil, err
	}
	return false, m.failure
}

// Share makes the mount shared. Unless the directory is a mount point, Share first binds it onto itself, so that the propagation changes
// nowhere else. A descriptor that was opened earlier still refers to the old mount.
func (m *Mount) Share() error {
	m.failure = m.share()
	return m.failure
}

func (m *Mount) share() error {
	dir, mount, err := containingMount(m.Dir)
	if err != nil || isShared(mount) {
		return err
	}
	if mount.Mountpoint != dir {
		if err := bindOntoItself(dir); err != nil {
			return fmt.Errorf("bind-mounting %s onto itself: %w", dir, err)
		}
		m.bound = true
	}
	if err := unix.Mount("", dir, "", unix.MS_SHARED|unix.MS_REC, ""); err != nil {
		return fmt.Errorf("making %s a shared mount: %w", dir, err)
	}
	return nil
}

// Undo removes the bind mount that Share created, so that the directory can be deleted. The mount stays if it has submounts, or if a
// plugin has left files: that plugin's container would not see the mount that replaces it.
func (m *Mount) Undo() {
	if !m.bound {
		return
	}
	for _, dir := range []string{pluginapi.RegistryDir, pluginapi.PluginsDir} {
		if entries, _ := os.ReadDir(filepath.Join(m.Dir, dir)); len(entries) > 0 {
			return
		}
	}
	_ = Unbind(m.Dir) // the next process uses a mount that remains
}

// Unbind removes the bind mount of a directory onto itself, unless it has submounts. It leaves any other mount alone.
func Unbind(dir string) error {
	dir, top, err := containingMount(dir)
	if err != nil || top.Mountpoint != dir {
		return err
	}
	mounts, err := mountinfo.GetMounts(nil)
	if err != nil {
		return fmt.Errorf("reading the mount table: %w", err)
	}
	bindsItself := slices.ContainsFunc(mounts, func(parent *mountinfo.Info) bool {
		rel, _ := filepath.Rel(parent.Mountpoint, dir)
		return parent.ID == top.Parent && parent.Major == top.Major && parent.Minor == top.Minor && filepath.Join(parent.Root, rel) == top.Root
	})
	if !bindsItself || slices.ContainsFunc(mounts, func(child *mountinfo.Info) bool { return child.Parent == top.ID }) {
		return nil
	}
	return unix.Unmount(dir, unix.MNT_DETACH) // open files keep working
}

// bindOntoItself also moves the mounts of running pods to the new mount. An original that stayed below it would be unreachable, and its
// mount point could never be removed.
func bindOntoItself(dir string) error {
	originals, err := mountinfo.GetMounts(mountinfo.PrefixFilter(dir))
	if err != nil {
		return err
	}
	hidden, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer hidden.Close()
	if err := unix.Mount(dir, dir, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	for _, mount := range originals {
		rel, _ := pluginapi.Within(dir, mount.Mountpoint)
		point := filepath.Join("/proc/self/fd", strconv.Itoa(int(hidden.Fd())), rel)
		// The unmount of a slave's submounts propagates nowhere. The calls fail for a submount that has left with its parent.
		if unix.Mount("", point, "", unix.MS_SLAVE|unix.MS_REC, "") == nil {
			_ = unix.Unmount(point, unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW)
		}
	}
	return nil
}

// containingMount resolves the existing part of dir, and returns it with the topmost mount that contains it.
func containingMount(dir string) (string, *mountinfo.Info, error) {
	resolved, err := filepath.EvalSymlinks(dir)
	if errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		return containingMount(filepath.Dir(dir))
	} else if err != nil {
		return "", nil, err
	}
	mounts, err := mountinfo.GetMounts(func(mount *mountinfo.Info) (skip, stop bool) {
		_, inside := pluginapi.Within(mount.Mountpoint, resolved)
		return !inside && mount.Mountpoint != "/", false
	})
	if err != nil {
		return "", nil, fmt.Errorf("reading the mount table: %w", err)
	}
	if len(mounts) == 0 {
		return "", nil, fmt.Errorf("the mount table has no mount that contains %s", resolved)
	}
	slices.SortStableFunc(mounts, func(a, b *mountinfo.Info) int { return len(a.Mountpoint) - len(b.Mountpoint) })
	return resolved, mounts[len(mounts)-1], nil
}

func isShared(mount *mountinfo.Info) bool { return strings.Contains(mount.Optional, "shared:") }
