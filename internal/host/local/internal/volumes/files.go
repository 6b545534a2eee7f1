// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/fileset"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// mountPointMode is the kubelet's mode for nested mount points in a volume.
const mountPointMode = 0o755

// WriteFiles replaces the content of a volume with the files of set, and returns the volume's host path.
func (m *Manager) WriteFiles(_ context.Context, uid types.UID, set host.FileSet) (string, error) {
	if err := errors.Join(validate.UID(uid), validate.Label("volume", set.Volume), checkFileSet(set)); err != nil {
		return "", err
	}
	defer m.Dirs.Lock(uid)()
	at := directory{path: poddir.VolumePath(uid, set.Kind, set.Volume), mode: emptyDirMode, gid: int(ptr.Deref(set.FSGroup, fileset.Keep))}
	if set.FSGroup != nil {
		at.mode |= groupWrite
	}
	if err := m.ensureFileSet(set, at); err != nil {
		return "", err
	}
	dir, err := m.Dirs.Root.OpenRoot(at.path)
	if err != nil {
		return "", fmt.Errorf("opening the directory of volume %q: %w", set.Volume, err)
	}
	defer dir.Close()
	for _, point := range set.MountPoints {
		if err := fsutil.EnsureDirs(dir, point, mountPointMode); err != nil {
			return "", err
		}
	}
	if err := m.Files.Write(dir, set.Files, at.gid); err != nil {
		return "", fmt.Errorf("writing volume %q: %w", set.Volume, err)
	}
	return m.Dirs.Abs(at.path), nil
}

// ensureFileSet creates the directory of a file set: on disk for a ConfigMap, and on tmpfs for all other kinds.
func (m *Manager) ensureFileSet(set host.FileSet, at directory) error {
	if set.Kind == host.ConfigMapVolume {
		return m.ensureDirectory(at)
	}
	at.mode |= memoryMode
	return m.ensureMemory(at, set.SizeBytes)
}

// checkFileSetKind accepts the volume kinds whose files the node writes.
func checkFileSetKind(volume string, kind host.VolumeKind) error {
	if kind == host.EmptyDirVolume {
		return fmt.Errorf("volume %q is of kind %q, which has no files to write: %w", volume, kind, errdefs.ErrInvalidArgument)
	}
	return checkKind(volume, kind)
}

func checkFileSet(set host.FileSet) error {
	if err := checkFileSetKind(set.Volume, set.Kind); err != nil {
		return err
	}
	if len(set.Files) > host.MaxFileSetFiles {
		return fmt.Errorf("volume %q has %d files; the limit is %d: %w", set.Volume, len(set.Files), host.MaxFileSetFiles, errdefs.ErrInvalidArgument)
	}
	if set.SizeBytes < 0 {
		return fmt.Errorf("size %d of volume %q is negative: %w", set.SizeBytes, set.Volume, errdefs.ErrInvalidArgument)
	}
	size := 0
	for _, f := range set.Files {
		size += len(f.Data)
		if err := errors.Join(fileset.Check(f.Path), checkID("user", f.User)); err != nil {
			return err
		}
		if f.Mode > uint32(fs.ModePerm) {
			return fmt.Errorf("mode %o of file %q must be at most 0777: %w", f.Mode, f.Path, errdefs.ErrInvalidArgument)
		}
	}
	if size > host.MaxFileSetBytes {
		return fmt.Errorf("volume %q has %d bytes; the limit is %d: %w", set.Volume, size, host.MaxFileSetBytes, errdefs.ErrInvalidArgument)
	}
	for _, point := range set.MountPoints {
		if err := fileset.Check(point); err != nil {
			return err
		}
	}
	return checkID("group", set.FSGroup)
}

// ReadVolumeFile reads a regular file from a volume. The pod controls the volume, so it may hold symlinks, devices, FIFOs or huge files.
func (m *Manager) ReadVolumeFile(_ context.Context, uid types.UID, file host.VolumeFile) ([]byte, error) {
	if err := errors.Join(validate.UID(uid), validate.Label("volume", file.Volume), checkKind(file.Volume, file.Kind), checkRelativePath(file.Volume, file.Path)); err != nil {
		return nil, err
	}
	found, err := m.openInVolume(poddir.VolumePath(uid, file.Kind, file.Volume), file.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("file %q of volume %q: %w", file.Path, file.Volume, errdefs.ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("resolving %q in volume %q: %w", file.Path, file.Volume, err)
	}
	defer found.Close()
	data, err := readRegular(found)
	if err != nil {
		return nil, fmt.Errorf("reading %q of volume %q: %w", file.Path, file.Volume, err)
	}
	return data, nil
}

// maxLinks is the kernel's limit on symlinks in one path.
const maxLinks = 40

// openInVolume opens a file in a volume with O_PATH, which has no side effects for any file type. Symlinks are followed only
// within the volume, and the error does not reveal whether a target outside the volume exists.
func (m *Manager) openInVolume(volume, path string) (*os.File, error) {
	root, err := m.Dirs.Root.OpenRoot(volume)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	path = strings.TrimRight(path, "/")
	for range maxLinks {
		file, err := root.OpenFile(path, unix.O_PATH, 0)
		if err != nil {
			return nil, classifyEscape(err)
		}
		target, err := linkTarget(file)
		if err != nil || target == "" {
			return file, err
		}
		if err := file.Close(); err != nil {
			return nil, err
		}
		if strings.HasPrefix(target, "/") {
			return nil, classifyEscape(nil)
		}
		path = path[:strings.LastIndex(path, "/")+1] + target
	}
	return nil, unix.ELOOP
}

// classifyEscape returns errno errors unchanged, and PermissionDenied for the rest: os.Root uses no errno for an escaping path.
func classifyEscape(err error) error {
	if errno := unix.Errno(0); errors.As(err, &errno) {
		return err
	}
	return fmt.Errorf("the path is outside the volume: %w", errdefs.ErrPermissionDenied)
}

// linkTarget returns the target of an open symlink, or "" for any other file.
func linkTarget(file *os.File) (string, error) {
	info, err := file.Stat()
	if err != nil || info.Mode()&fs.ModeSymlink == 0 {
		return "", err
	}
	target := make([]byte, unix.PathMax)
	n, err := unix.Readlinkat(int(file.Fd()), "", target)
	return string(target[:max(0, n)]), err
}

// readRegular reads a file opened with O_PATH. It checks the type first, because opening a device or FIFO can have side effects.
func readRegular(found *os.File) ([]byte, error) {
	info, err := found.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("not a regular file: %w", errdefs.ErrFailedPrecondition)
	}
	file, err := os.OpenFile(fsutil.FDPath(found), os.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, host.MaxVolumeFileBytes+1))
	if err != nil {
		return nil, err
	}
	if len(data) > host.MaxVolumeFileBytes {
		return nil, fmt.Errorf("the file is larger than %d bytes: %w", host.MaxVolumeFileBytes, errdefs.ErrFailedPrecondition)
	}
	return data, nil
}
