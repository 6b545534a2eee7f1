// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fsutil

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/util/atomicfile"
)

// PrivateDirMode is the kubelet's mode for the root directory and the pod directories.
const PrivateDirMode = 0o750

// WriteJSON atomically and durably replaces path with record by way of temp. It creates missing parents, and the file has mode 0600.
func WriteJSON[T any](root *os.Root, path, temp string, record T) error {
	data, err := json.Marshal(record)
	if err != nil {
		return err
	}
	if err := EnsureDirs(root, filepath.Dir(path), PrivateDirMode); err != nil {
		return err
	}
	return atomicfile.Write(root, path, temp, data, 0o600)
}

// EnsureDir creates a directory with exactly the given mode. An existing directory is left unchanged.
func EnsureDir(root *os.Root, path string, mode fs.FileMode) error {
	err := root.Mkdir(path, mode)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err == nil {
		err = root.Chmod(path, mode) // undo the umask
	}
	if err != nil {
		return fmt.Errorf("creating directory %s: %w", filepath.Join(root.Name(), path), err)
	}
	return nil
}

// EnsureDirs calls EnsureDir for a directory and its missing parents. It starts with the directory, because the parents usually
// exist, and os.Root opens every element of each path.
func EnsureDirs(root *os.Root, path string, mode fs.FileMode) error {
	parent := filepath.Dir(path)
	if err := EnsureDir(root, path, mode); parent == "." || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := EnsureDirs(root, parent, mode); err != nil {
		return err
	}
	return EnsureDir(root, path, mode)
}

// ReadDir lists a directory of root. A missing directory is empty.
func ReadDir(root *os.Root, path string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(root.FS(), path)
	if errors.Is(err, fs.ErrNotExist) {
		return entries, nil
	}
	return entries, err
}

// Below returns path relative to dir, if path is strictly below dir. The check is lexical; os.Root confines symlinks.
func Below(dir, path string) (string, bool) {
	if !filepath.IsAbs(path) || strings.ContainsRune(path, 0) {
		return "", false
	}
	rel, err := filepath.Rel(dir, filepath.Clean(path))
	if err != nil || rel == "." || !filepath.IsLocal(rel) {
		return "", false
	}
	return rel, true
}

// Stat calls fstat(2) on an open file.
func Stat(file *os.File) (*unix.Stat_t, error) {
	var st unix.Stat_t
	if err := unix.Fstat(int(file.Fd()), &st); err != nil {
		return nil, fmt.Errorf("inspecting %q: %w", file.Name(), err)
	}
	return &st, nil
}

// Dup returns a second descriptor for an open file.
func Dup(file *os.File) (*os.File, error) {
	fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("duplicating the descriptor of %s: %w", filepath.Base(file.Name()), err)
	}
	return os.NewFile(uintptr(fd), file.Name()), nil
}

// FDPath returns a path for an open file, for system calls that take only paths. No other process can redirect it.
func FDPath(file *os.File) string { return fmt.Sprintf("/proc/self/fd/%d", file.Fd()) }

// openDirectory opens a directory of root for reading, with O_NOFOLLOW.
func openDirectory(root *os.Root, path string) (*os.File, error) {
	return root.OpenFile(path, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
}

// OpenDirAt opens a subdirectory of dir for reading and rejects a symlink.
func OpenDirAt(dir *os.File, name string) (*os.File, error) {
	fd, err := unix.Openat(int(dir.Fd()), name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}
