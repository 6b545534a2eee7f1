// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scratch

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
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

// newDisk moves the test's thread into its own mount namespace, and returns a Disk that is not mounted yet.
func newDisk(t *testing.T) *Disk {
	t.Helper()
	dir := t.TempDir()
	runtime.LockOSThread() // never unlocked, so the thread exits with the test
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		t.Skipf("creating a mount namespace needs root: %v", err)
	}
	must(t, unix.Mount("", "/", "", unix.MS_PRIVATE|unix.MS_REC, ""))
	mountTmpfs(t, dir)
	t.Cleanup(func() { must(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	return &Disk{Dir: filepath.Join(dir, "nvme"), Target: filepath.Join(dir, "root", "pods"), Logger: slog.New(slog.DiscardHandler)}
}

func mountTmpfs(t *testing.T, dir string) {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o700))
	must(t, unix.Mount("tmpfs", dir, "tmpfs", 0, ""))
	must(t, unix.Mount("", dir, "", unix.MS_SHARED, ""))
}

func wantMounted(t *testing.T, dir string, want bool) {
	t.Helper()
	if got, err := mountinfo.Mounted(dir); got != want || err != nil {
		t.Fatalf("%s is mounted: %t (%v), want %t", dir, got, err, want)
	}
}

func TestBindWaitsForTheDiskAndKeepsThePodsMountsOffIt(t *testing.T) {
	d := newDisk(t)
	if err := d.Bind(); err == nil || !strings.Contains(err.Error(), "mount its disk") {
		t.Fatalf("without the disk, Bind returned %v, want the remedy", err)
	}
	mountTmpfs(t, d.Dir)
	must(t, d.Bind())
	mountTmpfs(t, filepath.Join(d.Target, "secret"))
	wantMounted(t, filepath.Join(d.Dir, PodsDir, "secret"), false)

	next := &Disk{Dir: d.Dir, Target: d.Target, Logger: d.Logger}
	must(t, next.Bind())
	must(t, Unbind(d.Target))
	wantMounted(t, d.Target, false)
}

func TestBindHidesNoPod(t *testing.T) {
	d := newDisk(t)
	mountTmpfs(t, d.Dir)
	must(t, os.MkdirAll(filepath.Join(d.Target, "uid"), 0o700))
	must(t, d.Bind())
	wantMounted(t, d.Target, false)
}

func TestUnbindLeavesTheOwnersMount(t *testing.T) {
	d := newDisk(t)
	mountTmpfs(t, d.Target)
	must(t, Unbind(d.Target))
	wantMounted(t, d.Target, true)
}
