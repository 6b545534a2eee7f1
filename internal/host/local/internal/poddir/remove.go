// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poddir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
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

// removeMountPoints removes the mount points of a pod's bind mounts and shares. It fails if one is still mounted, so that the recursive
// removal cannot delete their files. The mount table is no proof: before Linux 5.8, concurrent unmounts can hide an entry.
// It also fails if a mount point has files of its own, which were meant for the volume.
func (m *Manager) removeMountPoints(uid types.UID) error {
	for _, pattern := range []string{
		filepath.Join(VolumesDir, PluginPrefix+string(host.LocalVolumeMount), "*"),
		filepath.Join(VolumesDir, PluginPrefix+string(host.NFSMount), "*"),
		filepath.Join(SubPathsDir, "*", "*", "*"),
		filepath.Join(PinsDir, "*", "*"),
	} {
		points, err := fs.Glob(m.Root.FS(), filepath.Join(Path(uid), pattern))
		if err != nil {
			return err
		}
		for _, point := range points {
			err := m.Root.Remove(point)
			if errors.Is(err, unix.EBUSY) {
				return fmt.Errorf("%s is still mounted: %w", m.Abs(point), errdefs.ErrFailedPrecondition)
			}
			if err != nil && m.HasFiles(point) {
				return fmt.Errorf("%s has files that were written while its volume was not mounted; move or delete them on the host: %w",
					m.Abs(point), errdefs.ErrFailedPrecondition)
			}
		}
	}
	return nil
}

// HasFiles reports whether an unmounted mount point, relative to the root directory, may hold anything but directories. The runtime and
// subPaths create empty directories, which are not data.
func (m *Manager) HasFiles(point string) bool {
	err := fs.WalkDir(m.Root.FS(), point, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			return fs.ErrExist
		}
		return err
	})
	return err != nil && !errors.Is(err, fs.ErrNotExist)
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
