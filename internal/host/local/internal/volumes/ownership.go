// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
)

// The permission bits that the kubelet adds for the fsGroup.
const (
	groupFile      = 0o660
	groupDirectory = unix.S_ISGID | groupFile | 0o110
)

// skippedFiles counts the files whose ownership could not be changed, for example because they are read-only. Like the kubelet,
// the change continues past them, because most pods work regardless.
type skippedFiles struct {
	count int
	first error
}

func (k *skippedFiles) add(err error) {
	if k.count == 0 {
		k.first = err
	}
	k.count++
}

// chownTree recursively gives group ownership and read-write access to group, without following symlinks. The top directory is
// changed last, so with onMismatch (OnRootMismatch) a matching top directory implies a completed change.
func chownTree(ctx context.Context, dir *os.File, group int, onMismatch bool) (skipped skippedFiles, err error) {
	if onMismatch {
		st, err := fsutil.Stat(dir)
		if err != nil || hasOwnership(st, group) {
			return skipped, err
		}
	}
	w := fsutil.Walker{
		File:  func(dir *os.File, name string, _ *unix.Stat_t) error { return chownEntry(dir, name, group, &skipped) },
		Leave: func(dir *os.File) error { return chownFile(dir, group, &skipped) },
	}
	err = w.Walk(ctx, dir)
	return skipped, err
}

func groupBits(st *unix.Stat_t) uint32 {
	if st.Mode&unix.S_IFMT == unix.S_IFDIR {
		return groupDirectory
	}
	return groupFile
}

// hasOwnership reports whether a file already has the group and the fsGroup permission bits.
func hasOwnership(st *unix.Stat_t, group int) bool {
	return int(st.Gid) == group && st.Mode&groupBits(st) == groupBits(st)
}

// chownEntry applies the group to a directory entry. It does not descend into an entry that has just become a directory.
func chownEntry(dir *os.File, name string, group int, skipped *skippedFiles) error {
	fd, err := unix.Openat(int(dir.Fd()), name, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("opening %q: %w", name, err)
	}
	entry := os.NewFile(uintptr(fd), name)
	defer entry.Close()
	return chownFile(entry, group, skipped)
}

// chownFile applies the group and the fsGroup permission bits to one open file.
func chownFile(file *os.File, group int, skipped *skippedFiles) error {
	st, err := fsutil.Stat(file)
	if err != nil {
		return err
	}
	if int(st.Gid) != group {
		if err := unix.Fchownat(int(file.Fd()), "", -1, group, unix.AT_EMPTY_PATH|unix.AT_SYMLINK_NOFOLLOW); err != nil {
			skipped.add(fmt.Errorf("changing the group of %q to %d: %w", file.Name(), group, err))
			return nil
		}
	}
	// Symlinks have no mode. Chown may have cleared the setuid and setgid bits, so the mode is always set after it.
	if st.Mode&unix.S_IFMT == unix.S_IFLNK || hasOwnership(st, group) {
		return nil
	}
	if err := unix.Fchmodat(unix.AT_FDCWD, fsutil.FDPath(file), (st.Mode&0o7777)|groupBits(st), 0); err != nil {
		skipped.add(fmt.Errorf("setting the mode of %q: %w", file.Name(), err))
	}
	return nil
}
