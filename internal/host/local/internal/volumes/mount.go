// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
)

// mountAt prepares a mount point for source at target, relative to the root directory, and calls mount with it. An existing
// mount is kept if keep accepts it, and replaced if it is stale or keep is nil.
func (m *Manager) mountAt(source *os.File, target string, keep func(fs.FileInfo) bool, mount func(point *os.File) error) error {
	if err := fsutil.EnsureDirs(m.Dirs.Root, filepath.Dir(target), fsutil.PrivateDirMode); err != nil {
		return err
	}
	mounted, err := m.Dirs.IsMounted(target)
	if err != nil {
		return err
	}
	if mounted && keep != nil {
		if info, err := m.Dirs.Root.Lstat(target); err == nil && keep(info) {
			return nil
		}
	}
	if mounted {
		if err := m.Dirs.Unmount(target); err != nil {
			return err
		}
	}
	point, err := m.mountPoint(source, target)
	if err != nil {
		return err
	}
	defer point.Close()
	return mount(point)
}

// mountPoint creates and opens a mount point of the same type as source: a directory or a file.
func (m *Manager) mountPoint(source *os.File, target string) (*os.File, error) {
	info, err := source.Stat()
	if err != nil {
		return nil, fmt.Errorf("inspecting the mount source: %w", err)
	}
	if existing, err := m.Dirs.Root.Lstat(target); err == nil && existing.IsDir() != info.IsDir() {
		if err := m.Dirs.Root.Remove(target); err != nil {
			return nil, fmt.Errorf("removing a mount point of the wrong type: %w", err)
		}
	}
	if info.IsDir() {
		if err := fsutil.EnsureDir(m.Dirs.Root, target, fsutil.PrivateDirMode); err != nil {
			return nil, err
		}
		return m.Dirs.Root.Open(target)
	}
	return m.Dirs.Root.OpenFile(target, os.O_RDONLY|os.O_CREATE, 0o640)
}

// mountOption is the effect of a mount(8) option on a bind mount, in mount_setattr(2) flags.
type mountOption struct{ set, clear uint64 }

// mountOptions lists the options that a bind mount supports. Permissive options such as rw are no-ops: the mount never allows
// more than its source does.
var mountOptions = map[string]mountOption{
	"bind": {}, "defaults": {}, "rw": {}, "suid": {}, "dev": {}, "exec": {}, "symfollow": {}, "diratime": {},
	"ro":          {set: unix.MOUNT_ATTR_RDONLY},
	"nosuid":      {set: unix.MOUNT_ATTR_NOSUID},
	"nodev":       {set: unix.MOUNT_ATTR_NODEV},
	"noexec":      {set: unix.MOUNT_ATTR_NOEXEC},
	"nosymfollow": {set: unix.MOUNT_ATTR_NOSYMFOLLOW},
	"nodiratime":  {set: unix.MOUNT_ATTR_NODIRATIME},
	"noatime":     {set: unix.MOUNT_ATTR_NOATIME, clear: unix.MOUNT_ATTR__ATIME},
	"strictatime": {set: unix.MOUNT_ATTR_STRICTATIME, clear: unix.MOUNT_ATTR__ATIME},
	"relatime":    {set: unix.MOUNT_ATTR_RELATIME, clear: unix.MOUNT_ATTR__ATIME},
}

// mountAttr combines mount options. Among mutually exclusive options, the last one wins.
func mountAttr(options []string) (*unix.MountAttr, error) {
	out := &unix.MountAttr{}
	for _, name := range options {
		option, known := mountOptions[name]
		if !known {
			return nil, fmt.Errorf("mount option %q is not supported for a bind mount: %w", name, errdefs.ErrFailedPrecondition)
		}
		out.Attr_set = out.Attr_set&^option.clear | option.set
		out.Attr_clr |= option.clear
	}
	return out, nil
}

// mountLocal bind-mounts a directory for a pod, without its submounts, and returns the mount point. An existing mount is kept
// unless it is stale. The mount never exists without its options.
func (m *Manager) mountLocal(uid types.UID, name string, source *os.File, attr *unix.MountAttr) (string, error) {
	defer m.Dirs.Lock(uid)()
	target := poddir.VolumePath(uid, host.LocalVolumeMount, name)
	usable := func(fs.FileInfo) bool { return true }
	return m.Dirs.Abs(target), m.mountAt(source, target, usable, func(point *os.File) error {
		if *attr == (unix.MountAttr{}) { // works on every kernel version
			return bindMount(source, point)
		}
		err := cloneMount(source, point, 0, attr)
		if errors.Is(err, unix.ENOSYS) {
			return fmt.Errorf("mount options need Linux 5.12 or later: %w", errdefs.ErrFailedPrecondition)
		}
		return err
	})
}

// mountAlias bind-mounts the mount that mountLocal created under a second name, with the same disk and options.
func (m *Manager) mountAlias(uid types.UID, name, alias string) error {
	defer m.Dirs.Lock(uid)()
	source, err := m.Dirs.Root.OpenFile(poddir.VolumePath(uid, host.LocalVolumeMount, name), unix.O_PATH|unix.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer source.Close()
	return m.bindAt(source, poddir.VolumePath(uid, host.LocalVolumeMount, alias))
}

// bindAt bind-mounts source at target, relative to the root directory, unless it is already mounted there.
func (m *Manager) bindAt(source *os.File, target string) error {
	same := func(mounted fs.FileInfo) bool {
		info, err := source.Stat()
		return err == nil && os.SameFile(mounted, info)
	}
	return m.mountAt(source, target, same, func(point *os.File) error { return bindMount(source, point) })
}

func bindMount(source, point *os.File) error {
	return unix.Mount(fsutil.FDPath(source), fsutil.FDPath(point), "", unix.MS_BIND, "")
}

// cloneMount bind-mounts source on point, with attr applied before the mount becomes visible. AT_RECURSIVE includes submounts.
func cloneMount(source, point *os.File, flags uint, attr *unix.MountAttr) error {
	flags |= unix.AT_EMPTY_PATH
	fd, err := unix.OpenTree(int(source.Fd()), "", flags|unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if err := unix.MountSetattr(fd, "", flags, attr); err != nil {
		return err
	}
	return unix.MoveMount(fd, "", int(point.Fd()), "", unix.MOVE_MOUNT_F_EMPTY_PATH|unix.MOVE_MOUNT_T_EMPTY_PATH)
}
