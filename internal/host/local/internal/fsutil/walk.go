// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fsutil

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// direntBufferSize is the number of bytes of directory entries that are read at a time.
const direntBufferSize = 32 << 10

// Walker walks a directory tree that an untrusted process can modify. It follows no symlinks, verifies each parent on the way
// back up, and keeps a constant number of descriptors open, so that process can neither redirect the walk nor hide files by depth.
// Entries that are moved or removed during the walk are skipped. All callbacks but File are optional.
type Walker struct {
	// Enter reports whether to descend into a directory.
	Enter func(st *unix.Stat_t) bool
	// File is called for each entry of dir that is not a directory.
	File func(dir *os.File, name string, st *unix.Stat_t) error
	// Leave is called for each directory after its contents.
	Leave func(dir *os.File) error
	// Left is called after Leave, with the parent of the directory and its name there. It is not called for the top directory.
	Left func(parent *os.File, name string) error

	top    *os.File
	levels []level
	buffer []byte
}

// level is a directory on the path from the top to the current directory.
type level struct {
	device, inode uint64
	name          string
	// pending holds the subdirectories that were listed but not yet entered.
	pending []string
	// read is the offset of the next directory entry. all is set when no entries remain.
	read int64
	all  bool
}

// Walk walks the tree below top, which stays open.
func (w *Walker) Walk(ctx context.Context, top *os.File) error {
	dir, err := Dup(top)
	if err != nil {
		return err
	}
	w.top, w.levels, w.buffer = top, nil, make([]byte, direntBufferSize)
	_, err = w.push(dir, "")
	for err == nil && len(w.levels) > 0 {
		if err = ctx.Err(); err == nil {
			dir, err = w.step(dir)
		}
	}
	return errors.Join(err, dir.Close())
}

// step advances the walk by one operation in dir and returns the directory to continue in.
func (w *Walker) step(dir *os.File) (*os.File, error) {
	l := &w.levels[len(w.levels)-1]
	if n := len(l.pending); n > 0 {
		name := l.pending[n-1]
		l.pending = l.pending[:n-1]
		return w.descend(dir, name)
	}
	if !l.all {
		return dir, w.readMore(dir, l)
	}
	if w.Leave != nil {
		if err := w.Leave(dir); err != nil {
			return dir, err
		}
	}
	return w.ascend(dir)
}

// readMore visits the next batch of entries in dir.
func (w *Walker) readMore(dir *os.File, l *level) error {
	fd := int(dir.Fd())
	if _, err := unix.Seek(fd, l.read, unix.SEEK_SET); err != nil {
		return fmt.Errorf("reading a directory: %w", err)
	}
	n, err := unix.ReadDirent(fd, w.buffer)
	if errors.Is(err, unix.ENOENT) { // the directory was removed
		n, err = 0, nil
	}
	if err != nil {
		return fmt.Errorf("reading a directory: %w", err)
	}
	if n <= 0 {
		l.all = true
		return nil
	}
	if l.read, err = unix.Seek(fd, 0, unix.SEEK_CUR); err != nil {
		return fmt.Errorf("reading a directory: %w", err)
	}
	_, _, names := unix.ParseDirent(w.buffer[:n], -1, nil)
	for _, name := range names {
		if err := w.visit(dir, l, name); err != nil {
			return err
		}
	}
	return nil
}

func (w *Walker) visit(dir *os.File, l *level, name string) error {
	var st unix.Stat_t
	err := unix.Fstatat(int(dir.Fd()), name, &st, unix.AT_SYMLINK_NOFOLLOW)
	switch {
	case errors.Is(err, unix.ENOENT):
		return nil
	case err != nil:
		return fmt.Errorf("inspecting %q: %w", name, err)
	case st.Mode&unix.S_IFMT != unix.S_IFDIR:
		return w.File(dir, name, &st)
	}
	l.pending = append(l.pending, name)
	return nil
}

// descend returns the subdirectory name of dir, or dir if the subdirectory is skipped. It closes the one that it does not return.
func (w *Walker) descend(dir *os.File, name string) (*os.File, error) {
	child, err := OpenDirAt(dir, name)
	if isGone(err) {
		return dir, nil
	}
	if err != nil {
		return dir, fmt.Errorf("opening directory %q: %w", name, err)
	}
	entered, err := w.push(child, name)
	if err != nil || !entered {
		return dir, errors.Join(err, child.Close())
	}
	return child, dir.Close()
}

// push adds dir to the current path and returns true, unless Enter rejects dir.
func (w *Walker) push(dir *os.File, name string) (bool, error) {
	st, err := Stat(dir)
	if err != nil || w.Enter != nil && !w.Enter(st) {
		return false, err
	}
	w.levels = append(w.levels, level{device: st.Dev, inode: st.Ino, name: name})
	return true, nil
}

// ascend closes dir and returns its parent. If dir was moved, the walk continues in the deepest ancestor that is still in place.
func (w *Walker) ascend(dir *os.File) (*os.File, error) {
	name := w.levels[len(w.levels)-1].name
	w.levels = w.levels[:len(w.levels)-1]
	if len(w.levels) == 0 {
		return dir, nil
	}
	parent, err := OpenDirAt(dir, "..")
	if err == nil {
		same, err := w.levels[len(w.levels)-1].is(parent)
		if err == nil && same {
			if w.Left != nil {
				err = w.Left(parent, name)
			}
			return parent, errors.Join(err, dir.Close())
		}
		if err := errors.Join(err, parent.Close()); err != nil {
			return dir, err
		}
	} else if !isGone(err) {
		return dir, fmt.Errorf("opening the parent of %q: %w", dir.Name(), err)
	}
	parent, err = w.reopen()
	if err != nil {
		return dir, err
	}
	return parent, dir.Close()
}

// reopen opens the deepest directory on the current path that has not moved, and drops the levels below it.
func (w *Walker) reopen() (*os.File, error) {
	dir, err := Dup(w.top)
	if err != nil {
		return nil, err
	}
	for i, l := range w.levels[1:] {
		child, err := OpenDirAt(dir, l.name)
		if isGone(err) {
			w.levels = w.levels[:i+1]
			return dir, nil
		}
		if err != nil {
			return nil, errors.Join(fmt.Errorf("opening directory %q: %w", l.name, err), dir.Close())
		}
		same, err := l.is(child)
		if err != nil || !same {
			w.levels = w.levels[:i+1]
			return dir, errors.Join(err, child.Close())
		}
		if err := dir.Close(); err != nil {
			return nil, errors.Join(err, child.Close())
		}
		dir = child
	}
	return dir, nil
}

// is reports whether dir is the directory that this level was created for.
func (l level) is(dir *os.File) (bool, error) {
	st, err := Stat(dir)
	if err != nil {
		return false, err
	}
	return st.Dev == l.device && st.Ino == l.inode, nil
}

// isGone reports whether err means that a directory was removed or replaced by another type of file.
func isGone(err error) bool {
	return errors.Is(err, unix.ENOENT) || errors.Is(err, unix.ENOTDIR) || errors.Is(err, unix.ELOOP)
}

// RemoveAll recursively removes a path of root until ctx is done; a later call continues. os.Root.RemoveAll is unsuitable
// because it holds one descriptor per level, and a pod can nest directories deeper than the open file limit.
func RemoveAll(ctx context.Context, root *os.Root, path string) error {
	for {
		err := root.Remove(path)
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if !errors.Is(err, fs.ErrExist) { // ErrExist matches ENOTEMPTY
			return err
		}
		removed, emptyErr := removeContents(ctx, root, path)
		if emptyErr != nil {
			return emptyErr
		}
		if !removed {
			return err
		}
	}
}

// removeContents empties a directory and reports whether it removed anything. One pass can miss entries, because a filesystem
// may skip some while others are being removed.
func removeContents(ctx context.Context, root *os.Root, path string) (removed bool, err error) {
	dir, err := openDirectory(root, path)
	if err != nil {
		return false, err
	}
	defer dir.Close()
	remove := func(dir *os.File, name string, flags int) error {
		err := unix.Unlinkat(int(dir.Fd()), name, flags)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("removing %q: %w", name, err)
		}
		removed = true
		return nil
	}
	w := Walker{
		File: func(dir *os.File, name string, _ *unix.Stat_t) error { return remove(dir, name, 0) },
		Left: func(parent *os.File, name string) error { return remove(parent, name, unix.AT_REMOVEDIR) },
	}
	err = w.Walk(ctx, dir)
	return removed, err
}

// blockSize is the unit of Stat_t.Blocks, in bytes.
const blockSize = 512

// Allocated returns the disk space of a file in bytes.
func Allocated(info fs.FileInfo) int64 {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return st.Blocks * blockSize
	}
	return 0
}

// Usage is the disk space of a directory tree.
type Usage struct {
	Device uint64
	Bytes  int64
	// Inodes counts the directories and files. Each hard link counts as one.
	Inodes int64
}

// DiskUsage measures a directory of root like du -x. Each hard link counts for its share of the file. Symlinks are not followed,
// and a missing directory or a file removed during the walk counts as zero. If ctx is done, DiskUsage returns the partial sum
// together with the error.
func DiskUsage(ctx context.Context, root *os.Root, path string) (Usage, error) {
	dir, err := openDirectory(root, path)
	if errors.Is(err, fs.ErrNotExist) {
		return Usage{}, nil
	}
	if err != nil {
		return Usage{}, err
	}
	defer dir.Close()
	st, err := Stat(dir)
	if err != nil {
		return Usage{}, err
	}
	u := Usage{Device: st.Dev}
	w := Walker{
		Enter: func(st *unix.Stat_t) bool {
			if st.Dev != u.Device {
				return false
			}
			u.Bytes += st.Blocks * blockSize
			u.Inodes++
			return true
		},
		File: func(_ *os.File, _ string, st *unix.Stat_t) error {
			if st.Dev == u.Device { // a file can be a mount point too
				u.Bytes += st.Blocks * blockSize / max(1, int64(st.Nlink)) //nolint:gosec // a link count is below 2^63
				u.Inodes++
			}
			return nil
		},
	}
	err = w.Walk(ctx, dir)
	return u, err
}
