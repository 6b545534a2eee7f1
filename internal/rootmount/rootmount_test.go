// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rootmount

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// privateRoot moves the test's thread into a mount namespace without shared mounts, and returns a directory on a tmpfs there.
func privateRoot(t *testing.T) *Mount {
	t.Helper()
	dir := t.TempDir()
	runtime.LockOSThread() // never unlocked, so the thread exits with the test
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		t.Skipf("creating a mount namespace needs root: %v", err)
	}
	must(t, unix.Mount("", "/", "", unix.MS_PRIVATE|unix.MS_REC, ""))
	must(t, unix.Mount("tmpfs", dir, "tmpfs", 0, ""))
	t.Cleanup(func() { must(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	m := &Mount{Dir: filepath.Join(dir, "root")}
	must(t, os.Mkdir(m.Dir, 0o700))
	return m
}

func wantMounts(t *testing.T, m *Mount, shared bool, count int) {
	t.Helper()
	mounts, err := mountinfo.GetMounts(mountinfo.PrefixFilter(m.Dir))
	must(t, err)
	if got, err := m.Shared(); got != shared || err != nil || len(mounts) != count {
		t.Fatalf("shared: %t, %v, with %d mounts; want %t with %d", got, err, len(mounts), shared, count)
	}
}

func TestShareBindsOnceAndUndoRemovesTheMount(t *testing.T) {
	m := privateRoot(t)
	wantMounts(t, m, false, 0)
	must(t, m.Share())
	must(t, m.Share())
	wantMounts(t, m, true, 1)
	if shared, _ := (&Mount{Dir: filepath.Dir(m.Dir)}).Shared(); shared {
		t.Error("the parent's mount became shared")
	}
	m.Undo()
	wantMounts(t, m, false, 0)
}

func TestShareKeepsTheMountsOfPodsRemovable(t *testing.T) {
	m := privateRoot(t)
	volume := filepath.Join(m.Dir, "pods", "uid", "secret")
	must(t, os.MkdirAll(volume, 0o700))
	must(t, unix.Mount("tmpfs", volume, "tmpfs", 0, ""))
	must(t, os.WriteFile(filepath.Join(volume, "key"), nil, 0o600))
	must(t, m.Share())
	m.Undo()
	wantMounts(t, m, true, 2)
	must(t, os.Remove(filepath.Join(volume, "key")))
	must(t, unix.Unmount(volume, 0))
	must(t, os.Remove(volume))
}

func TestUndoKeepsTheMountOfAPlugin(t *testing.T) {
	m := privateRoot(t)
	must(t, m.Share())
	must(t, os.MkdirAll(filepath.Join(m.Dir, "plugins", "driver"), 0o700))
	m.Undo()
	wantMounts(t, m, true, 1)
}

func TestFilesystemAtTheRootIsSharedAndNeverUnmounted(t *testing.T) {
	m := privateRoot(t)
	must(t, unix.Mount("tmpfs", m.Dir, "tmpfs", 0, ""))
	must(t, m.Share())
	m.Undo()
	must(t, Unbind(m.Dir))
	wantMounts(t, m, true, 1)
}
