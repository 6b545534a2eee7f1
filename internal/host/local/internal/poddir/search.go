// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poddir

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// MaxSearchEntries is the most entries of a directory tree that are searched for mounts. For a larger tree, the mount table is cheaper.
const MaxSearchEntries = 128

// mountSearch finds and removes the mounts in a small directory tree. It avoids the mount table, which grows with every pod on the
// host. The search follows no symlink and enters no mount, so a hung filesystem cannot block it.
type mountSearch struct {
	unmount func(rel string) error
	entries int // listed so far
}

// unmountBySearch unmounts what it finds at and below a path relative to the root directory, and reports whether that proved the path
// free of mounts. It returns false after any failure, for stacked mounts, for a large tree, and before Linux 5.6.
func (m *Manager) unmountBySearch(rel string) bool {
	parent, err := m.Root.Open(filepath.Dir(rel))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	defer parent.Close()
	search := mountSearch{unmount: m.Unmount}
	return search.clearEntry(parent, rel)
}

// clearEntry reports whether no mount remains at or below rel, which is an entry of parent.
func (s *mountSearch) clearEntry(parent *os.File, rel string) bool {
	dir, err := openUnmounted(parent, filepath.Base(rel))
	if errors.Is(err, unix.EXDEV) && s.unmount(rel) == nil {
		dir, err = openUnmounted(parent, filepath.Base(rel))
	}
	if err != nil {
		return errors.Is(err, unix.ENOTDIR) || errors.Is(err, unix.ENOENT)
	}
	defer dir.Close()
	names, err := dir.Readdirnames(MaxSearchEntries + 1)
	s.entries += len(names)
	if err != nil && !errors.Is(err, io.EOF) || s.entries > MaxSearchEntries {
		return false
	}
	slices.Sort(names) // the order of unmountAll
	for _, name := range names {
		if !s.clearEntry(dir, filepath.Join(rel, name)) {
			return false
		}
	}
	return true
}

// openUnmounted opens a subdirectory of parent. It fails with EXDEV for a mount point of any type, and with ENOTDIR for other files.
func openUnmounted(parent *os.File, name string) (*os.File, error) {
	fd, err := unix.Openat2(int(parent.Fd()), name, &unix.OpenHow{
		Flags:   unix.O_RDONLY | unix.O_DIRECTORY | unix.O_NOFOLLOW | unix.O_CLOEXEC,
		Resolve: unix.RESOLVE_NO_XDEV,
	})
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}
