// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/host/local/internal/fsutil"
)

// ownershipChanges tracks the fsGroup ownership changes in flight. On a volume with many files, a change can outlast the
// caller's deadline; it then continues in the background and the next call joins it. The zero value is ready to use.
type ownershipChanges struct {
	mu      sync.Mutex
	running map[changeKey]*ownershipChange
}

type changeKey struct {
	uid    types.UID
	volume string
}

type ownershipChange struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when err is set
	err    error
}

type task func(context.Context) error

// join waits for the ownership change of a volume. If none is in flight, it starts the task that prepare returns.
func (c *ownershipChanges) join(ctx context.Context, key changeKey, prepare func() (task, error)) error {
	run, err := c.start(ctx, key, prepare)
	if err != nil {
		return err
	}
	select {
	case <-run.done:
		return run.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *ownershipChanges) start(ctx context.Context, key changeKey, prepare func() (task, error)) (*ownershipChange, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if run := c.running[key]; run != nil {
		return run, nil
	}
	do, err := prepare()
	if err != nil {
		return nil, err
	}
	own, cancel := context.WithCancel(context.WithoutCancel(ctx))
	run := &ownershipChange{cancel: cancel, done: make(chan struct{})}
	if c.running == nil {
		c.running = map[changeKey]*ownershipChange{}
	}
	c.running[key] = run
	go func() { // stop waits for this goroutine
		defer cancel()
		run.err = do(own)
		c.mu.Lock()
		delete(c.running, key)
		c.mu.Unlock()
		close(run.done)
	}()
	return run, nil
}

// stop cancels the changes of a pod, or of all pods if uid is "". It waits for them only until ctx is done: a disk may hang.
func (c *ownershipChanges) stop(ctx context.Context, uid types.UID) {
	c.mu.Lock()
	var stopping []*ownershipChange
	for key, run := range c.running {
		if uid == "" || key.uid == uid {
			run.cancel()
			stopping = append(stopping, run)
		}
	}
	c.mu.Unlock()
	for _, run := range stopping {
		select {
		case <-run.done:
		case <-ctx.Done():
			return
		}
	}
}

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
