// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/fileset"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// Manager sets up the volumes of pods. It is safe for concurrent use.
type Manager struct {
	Dirs  *poddir.Manager
	Files *fileset.Writer
	// SystemRoot is the directory that contains /sys.
	SystemRoot string
	Logger     *slog.Logger

	claims sync.Mutex // serializes claims on local volumes; taken after the pod's lock
	tasks  tasks
}

// CancelPod cancels the pod's ownership changes and NFS mounts, and waits for them until ctx is done. Do not hold the pod's lock.
func (m *Manager) CancelPod(ctx context.Context, uid types.UID) { m.tasks.stop(ctx, uid) }

// Close cancels all ownership changes and NFS mounts, and waits for them until ctx is done.
func (m *Manager) Close(ctx context.Context) { m.tasks.stop(ctx, "") }

// Default modes of emptyDir volumes, writable by any container user.
const (
	emptyDirMode = 0o777
	memoryMode   = unix.S_ISVTX | emptyDirMode
)

// groupWrite holds the bits that the kubelet adds to a volume directory for the fsGroup. New files inherit the group.
const groupWrite = unix.S_ISGID | 0o770

// EnsureVolume sets up a volume and returns its host path.
func (m *Manager) EnsureVolume(ctx context.Context, uid types.UID, volume host.Volume) (host.ReadyVolume, error) {
	if err := errors.Join(validate.UID(uid), validate.Label("volume", volume.Name), checkVolume(volume)); err != nil {
		return host.ReadyVolume{}, err
	}
	if volume.Local != nil {
		return m.ensureLocal(ctx, uid, volume)
	}
	if volume.Written != "" {
		return m.findWritten(uid, volume)
	}
	if !volume.EmptyDir {
		return host.ReadyVolume{Path: volume.HostPath}, ensureHostPath(ctx, volume.HostPath, v1.HostPathType(volume.HostPathType), volume.NoLinks)
	}
	return host.ReadyVolume{Path: m.Dirs.Abs(poddir.VolumePath(uid, host.EmptyDirVolume, volume.Name))}, m.ensureEmptyDir(uid, volume)
}

// findWritten returns a volume that WriteFiles has populated, or NotFound.
func (m *Manager) findWritten(uid types.UID, volume host.Volume) (host.ReadyVolume, error) {
	dir := poddir.VolumePath(uid, volume.Written, volume.Name)
	has, err := fileset.Has(m.Dirs.Root, dir)
	if err != nil {
		return host.ReadyVolume{}, fmt.Errorf("checking for the files of volume %q: %w", volume.Name, err)
	}
	if !has {
		return host.ReadyVolume{}, fmt.Errorf("volume %q has no files: %w", volume.Name, errdefs.ErrNotFound)
	}
	return host.ReadyVolume{Path: m.Dirs.Abs(dir)}, nil
}

func (m *Manager) ensureEmptyDir(uid types.UID, volume host.Volume) error {
	defer m.Dirs.Lock(uid)()
	dir := directory{path: poddir.VolumePath(uid, host.EmptyDirVolume, volume.Name), mode: emptyDirMode, gid: fileset.Keep}
	if volume.Memory {
		dir.mode = memoryMode
	}
	if volume.Mode != nil {
		dir.mode = *volume.Mode
	}
	if volume.FSGroup != nil {
		dir.mode, dir.gid = dir.mode|groupWrite, int(*volume.FSGroup)
	}
	if volume.HugePageBytes > 0 {
		return m.ensureHugePages(dir, volume.HugePageBytes, volume.SizeBytes)
	}
	if volume.Memory {
		return m.ensureMemory(dir, volume.SizeBytes)
	}
	return m.ensureDirectory(dir)
}

func checkVolume(v host.Volume) error {
	sources := 0
	for _, is := range []bool{v.EmptyDir, v.HostPath != "", v.Local != nil, v.Written != ""} {
		if is {
			sources++
		}
	}
	switch {
	case sources > 1:
		return fmt.Errorf("volume %q has more than one source: %w", v.Name, errdefs.ErrInvalidArgument)
	case v.Mode != nil && *v.Mode > 0o7777:
		return fmt.Errorf("invalid mode %o of volume %q: %w", *v.Mode, v.Name, errdefs.ErrInvalidArgument)
	case v.SizeBytes < 0 || v.HugePageBytes < 0:
		return fmt.Errorf("size %d of volume %q is negative: %w", min(v.SizeBytes, v.HugePageBytes), v.Name, errdefs.ErrInvalidArgument)
	case v.Written != "":
		return checkFileSetKind(v.Name, v.Written)
	case v.Local != nil:
		return checkID("group", v.Local.FSGroup)
	default:
		return checkID("group", v.FSGroup)
	}
}

// checkID validates an optional UID or GID.
func checkID(what string, id *int64) error {
	if id != nil && (*id < 0 || *id > 1<<31-1) {
		return fmt.Errorf("%s %d is not between 0 and 2147483647: %w", what, *id, errdefs.ErrInvalidArgument)
	}
	return nil
}

// Filesystem types for mount(2).
const tmpfs, hugetlbfs = "tmpfs", "hugetlbfs"

// directory describes a volume directory to create. Its path is relative to the root directory.
type directory struct {
	path string
	mode uint32
	gid  int
}

// ensureDirectory creates a volume directory under a temporary name and renames it, so it never appears with the wrong mode or
// group. An existing directory is left unchanged, because the pod may have modified it.
func (m *Manager) ensureDirectory(d directory) error {
	parent, name := filepath.Split(d.path)
	if err := fsutil.EnsureDirs(m.Dirs.Root, filepath.Clean(parent), fsutil.PrivateDirMode); err != nil {
		return err
	}
	info, err := m.Dirs.Root.Lstat(d.path)
	switch {
	case err == nil && info.IsDir():
		return nil
	case err == nil:
		return fmt.Errorf("%s is not a directory: %w", m.Dirs.Abs(d.path), errdefs.ErrFailedPrecondition)
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("creating volume %q: %w", name, err)
	}
	temp := filepath.Join(parent, "."+name)
	if err := fsutil.EnsureDir(m.Dirs.Root, temp, fsutil.PrivateDirMode); err != nil {
		return err
	}
	err = m.Dirs.Root.Lchown(temp, fileset.Keep, d.gid)
	if err == nil {
		err = m.Dirs.Root.Chmod(temp, toFileMode(d.mode))
	}
	if err == nil {
		err = m.Dirs.Root.Rename(temp, d.path)
	}
	if err != nil {
		return fmt.Errorf("creating volume %q: %w", name, err)
	}
	return nil
}

// toFileMode converts Unix permission bits to an fs.FileMode.
func toFileMode(mode uint32) fs.FileMode {
	out := fs.FileMode(mode & 0o777)
	for bit, flag := range map[uint32]fs.FileMode{
		unix.S_ISUID: fs.ModeSetuid, unix.S_ISGID: fs.ModeSetgid, unix.S_ISVTX: fs.ModeSticky,
	} {
		if mode&bit != 0 {
			out |= flag
		}
	}
	return out
}

// ensureMemory creates a directory and mounts a tmpfs on it. An existing mount is kept.
func (m *Manager) ensureMemory(d directory, size int64) error {
	return m.ensureMounted(d, size, nil, mountMemory)
}

// ensureMounted creates a directory and mounts a filesystem on it. Mode, group and size are mount options, so they apply atomically.
func (m *Manager) ensureMounted(d directory, size int64, options []string, mount func(target *os.File, options []string) error) error {
	if err := m.ensureDirectory(directory{path: d.path, mode: fsutil.PrivateDirMode, gid: fileset.Keep}); err != nil {
		return err
	}
	target, err := m.Dirs.Root.Open(d.path)
	if err != nil {
		return fmt.Errorf("opening the directory of a volume: %w", err)
	}
	defer target.Close()
	mounted, err := m.Dirs.IsMounted(d.path)
	if err != nil || mounted {
		return err
	}
	options = append(options, fmt.Sprintf("mode=%04o", d.mode))
	if size > 0 {
		options = append(options, fmt.Sprintf("size=%d", size))
	}
	if d.gid != fileset.Keep {
		options = append(options, fmt.Sprintf("gid=%d", d.gid))
	}
	if err := mount(target, options); err != nil {
		return fmt.Errorf("mounting memory-backed volume at %s: %w", m.Dirs.Abs(d.path), err)
	}
	return nil
}

// mountMemory mounts a tmpfs, with noswap if the kernel supports it (Linux 6.4), so that its content never reaches the disk.
func mountMemory(target *os.File, options []string) error {
	err := unix.Mount(tmpfs, fsutil.FDPath(target), tmpfs, 0, strings.Join(append(options, "noswap"), ","))
	if errors.Is(err, unix.EINVAL) {
		err = unix.Mount(tmpfs, fsutil.FDPath(target), tmpfs, 0, strings.Join(options, ","))
	}
	if errors.Is(err, unix.EPERM) {
		return fmt.Errorf("%w; the host process needs CAP_SYS_ADMIN for memory-backed volumes: %w", err, errdefs.ErrFailedPrecondition)
	}
	return err
}

// ensureHugePages creates a directory and mounts hugetlbfs on it. An existing mount is kept.
func (m *Manager) ensureHugePages(d directory, pageBytes, size int64) error {
	if err := m.CheckHugePages(pageBytes); err != nil {
		return err
	}
	options := []string{fmt.Sprintf("pagesize=%d", pageBytes)}
	return m.ensureMounted(d, size, options, func(target *os.File, options []string) error {
		if err := unix.Mount(hugetlbfs, fsutil.FDPath(target), hugetlbfs, 0, strings.Join(options, ",")); err != nil {
			return err
		}
		return m.Dirs.Root.Chmod(d.path, toFileMode(d.mode)) // the hugetlbfs mode option drops the setgid bit
	})
}

// CheckHugePages fails if the kernel has no huge pages of the given size: a process that used such a volume would be killed.
func (m *Manager) CheckHugePages(pageBytes int64) error {
	dir := fmt.Sprintf("sys/kernel/mm/hugepages/hugepages-%dkB", pageBytes>>10)
	for _, name := range []string{"nr_hugepages", "nr_overcommit_hugepages"} {
		text, err := os.ReadFile(filepath.Join(m.SystemRoot, dir, name))
		if err == nil && strings.TrimSpace(string(text)) != "0" {
			return nil
		}
	}
	return fmt.Errorf("the host has no huge pages of %d KiB; reserve some in /%s/nr_hugepages: %w", pageBytes>>10, dir,
		errdefs.ErrFailedPrecondition)
}
