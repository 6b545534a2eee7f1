// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poddir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/host/local/internal/fsutil"
)

// Remove removes a pod directory. With keep, the directory stays with its hook records and termination messages. The caller holds
// the pod's lock and has called UnmountPod.
func (m *Manager) Remove(ctx context.Context, uid types.UID, keep bool) error {
	info, err := m.Root.Lstat(Path(uid))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil && info.IsDir() {
		kept := []string{UserNSFile} // the ID range is released only after the files owned by those IDs are gone
		if keep {                    // a restarted node may need hook records and termination messages for the final status
			kept = append(kept, HooksDir, ContainersDir)
		}
		if err = m.removeMountPoints(uid); err == nil {
			err = m.removeAllBut(ctx, Path(uid), kept...)
		}
	}
	gone := Path(uid)
	if keep {
		gone = filepath.Join(gone, UserNSFile)
	}
	if err == nil {
		err = fsutil.RemoveAll(ctx, m.Root, gone)
	}
	if err != nil {
		return fmt.Errorf("removing the directory of pod %s: %w", uid, err)
	}
	return nil
}

// removeMountPoints removes the mount points of a pod's bind mounts. It fails if one is still mounted, so that the recursive
// removal cannot delete host files. The mount table is no proof: before Linux 5.8, concurrent unmounts can hide an entry.
func (m *Manager) removeMountPoints(uid types.UID) error {
	for _, pattern := range []string{
		filepath.Join(VolumesDir, PluginPrefix+string(host.LocalVolumeMount), "*"), filepath.Join(SubPathsDir, "*", "*", "*"), filepath.Join(PinsDir, "*", "*"),
	} {
		points, err := fs.Glob(m.Root.FS(), filepath.Join(Path(uid), pattern))
		if err != nil {
			return err
		}
		for _, point := range points {
			if err := m.Root.Remove(point); errors.Is(err, unix.EBUSY) {
				return fmt.Errorf("%s is still mounted: %w", m.Abs(point), errdefs.ErrFailedPrecondition)
			}
		}
	}
	return nil
}

// removeAllBut empties dir, which is relative to the root directory, except for the named entries.
func (m *Manager) removeAllBut(ctx context.Context, dir string, names ...string) error {
	entries, err := fs.ReadDir(m.Root.FS(), dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if slices.Contains(names, entry.Name()) {
			continue
		}
		if err := fsutil.RemoveAll(ctx, m.Root, filepath.Join(dir, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

// RemoveLogDirs removes the log directories of a pod. Unless withFiles is set, it removes only empty ones.
func (m *Manager) RemoveLogDirs(ctx context.Context, uid types.UID, withFiles bool) error {
	dirs, err := m.LogDirs(uid)
	if err != nil {
		return err
	}
	remove := m.removeIfEmpty
	if withFiles {
		remove = func(dir string) error { return fsutil.RemoveAll(ctx, m.Logs(), dir) }
	}
	for _, dir := range dirs {
		if err := remove(dir); err != nil {
			return fmt.Errorf("removing the logs of pod %s: %w", uid, err)
		}
	}
	return nil
}

// removeIfEmpty removes a log directory if it contains only empty directories.
func (m *Manager) removeIfEmpty(dir string) error {
	entries, err := fs.ReadDir(m.Logs().FS(), dir)
	if err != nil {
		return err
	}
	var paths []string
	for _, entry := range entries {
		if entry.IsDir() {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	for _, path := range append(paths, dir) {
		err := m.Logs().Remove(path)
		if errors.Is(err, unix.ENOTEMPTY) || errors.Is(err, fs.ErrExist) {
			return nil
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// LogDirs returns the log directories of a pod; there are several only if another tool created one. It is called for every pod
// removal, so it reads only the names of other pods' directories.
func (m *Manager) LogDirs(uid types.UID) ([]string, error) {
	names, err := m.logDirNames()
	if err != nil {
		return nil, fmt.Errorf("listing the pod logs directory: %w", err)
	}
	var dirs []string
	for _, name := range names {
		if !strings.HasSuffix(name, "_"+string(uid)) {
			continue
		}
		info, err := m.Logs().Lstat(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, fmt.Errorf("inspecting a pod log directory: %w", err)
		case info.IsDir():
			dirs = append(dirs, name)
		}
	}
	return dirs, nil
}

func (m *Manager) logDirNames() ([]string, error) {
	dir, err := m.Logs().Open(".")
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.Readdirnames(-1)
}

// MountsBelow returns the mounts at and below a path relative to the root directory, in mount order.
func (m *Manager) MountsBelow(rel string) ([]*mountinfo.Info, error) {
	file, err := os.Open(filepath.Join(m.systemRoot, "proc/self/mountinfo"))
	if err != nil {
		return nil, fmt.Errorf("reading the mount table: %w", err)
	}
	defer file.Close()
	mounts, err := mountinfo.GetMountsFromReader(file, mountinfo.PrefixFilter(filepath.Join(m.RealRoot, rel)))
	if err != nil {
		return nil, fmt.Errorf("reading the mount table: %w", err)
	}
	return mounts, nil
}

// IsMounted reports whether a path relative to the root directory is a mount point. The mount table is long on a host with many
// pods, so it is read only on kernels before 5.6, or if the mount is stale because its disk or server is gone.
func (m *Manager) IsMounted(rel string) (bool, error) {
	path := filepath.Join(m.RealRoot, rel)
	mounted, err := mountinfo.Mounted(path)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return mounted, nil
	}
	mounts, err := m.MountsBelow(rel)
	return slices.ContainsFunc(mounts, func(mount *mountinfo.Info) bool { return mount.Mountpoint == path }), err
}

// UnmountPod unmounts everything below a pod directory, including mounts that a container created in a volume. The sources of the
// mounts are not affected. It returns FailedPrecondition if a mount remains; the caller must then not remove the directory.
func (m *Manager) UnmountPod(uid types.UID) error { return m.unmountBelow(uid, Path(uid)) }

func (m *Manager) unmountBelow(uid types.UID, dir string) error {
	if m.unmountBySearch(dir) {
		return nil
	}
	mounts, err := m.MountsBelow(dir)
	for err == nil && len(mounts) > 0 {
		if err := m.unmountAll(mounts); err != nil {
			return err
		}
		before := len(mounts)
		mounts, err = m.MountsBelow(dir) // includes mounts that were hidden by the ones just removed
		if len(mounts) >= before {
			return fmt.Errorf("%d mounts below the directory of pod %s cannot be unmounted, the first at %s: %w",
				len(mounts), uid, mounts[0].Mountpoint, errdefs.ErrFailedPrecondition)
		}
	}
	return err
}

// unmountAll unmounts the outermost of the given mounts, which are below the root directory.
func (m *Manager) unmountAll(mounts []*mountinfo.Info) error {
	slices.SortFunc(mounts, func(a, b *mountinfo.Info) int {
		return slices.Compare(strings.Split(a.Mountpoint, "/"), strings.Split(b.Mountpoint, "/"))
	})
	var last string
	for _, mount := range mounts {
		if last != "" && strings.HasPrefix(mount.Mountpoint, last+"/") {
			continue // unmounted with its parent, or left for the next pass
		}
		last = mount.Mountpoint
		rel, err := filepath.Rel(m.RealRoot, mount.Mountpoint)
		if err == nil {
			err = m.Unmount(rel)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Unmount removes the topmost mount at a path relative to the root directory, with its submounts. A busy mount is detached
// lazily, after it is made a slave: otherwise the unmount of its submounts would propagate to the host. A plain unmount is tried
// first because it does not access the directory, which may be stale or hung, whereas changing the propagation does.
func (m *Manager) Unmount(rel string) error {
	parent, err := m.Root.Open(filepath.Dir(rel))
	if err != nil {
		return fmt.Errorf("unmounting %s: %w", m.Abs(rel), err)
	}
	defer parent.Close()
	point := filepath.Join(fsutil.FDPath(parent), filepath.Base(rel))
	err = unix.Unmount(point, unix.UMOUNT_NOFOLLOW)
	if errors.Is(err, unix.EBUSY) {
		if err = unix.Mount("", point, "", unix.MS_SLAVE|unix.MS_REC, ""); err == nil {
			err = unix.Unmount(point, unix.UMOUNT_NOFOLLOW|unix.MNT_DETACH)
		}
	}
	if err != nil && !errors.Is(err, unix.EINVAL) { // EINVAL: not a mount point
		return fmt.Errorf("unmounting %s: %w", m.Abs(rel), err)
	}
	return nil
}
