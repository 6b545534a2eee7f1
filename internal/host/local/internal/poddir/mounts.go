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
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/lookup"
)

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
	mounted, err := mountinfo.Mounted(filepath.Join(m.RealRoot, rel))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return mounted, nil
	}
	return m.InMountTable(rel)
}

// InMountTable is like IsMounted, but never accesses the path, so a hung filesystem cannot block it.
func (m *Manager) InMountTable(rel string) (bool, error) {
	path := filepath.Join(m.RealRoot, rel)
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

// unmountWait bounds the wait for the system call that unmounts.
const unmountWait = 5 * time.Second

// Unmount removes the topmost mount at a path relative to the root directory, with its submounts. The kernel first detaches a mount,
// and then releases its filesystem, which takes minutes if an NFS server is down. Unmount does not wait for that second step.
func (m *Manager) Unmount(rel string) error {
	ctx, cancel := context.WithTimeout(context.Background(), unmountWait)
	defer cancel()
	_, err := lookup.Once(ctx, "unmount "+m.Abs(rel), func() (struct{}, error) { return struct{}{}, m.unmount(rel) })
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	if mounted, err := m.InMountTable(rel); err != nil || !mounted {
		return err
	}
	return fmt.Errorf("%s is still mounted after %s: %w", m.Abs(rel), unmountWait, errdefs.ErrFailedPrecondition)
}

// unmount makes the system calls of Unmount. A busy mount is detached lazily, after it is made a slave: otherwise the unmount of its
// submounts would propagate to the host. A plain unmount is tried first because it does not access the directory, which may be stale or
// hung, whereas changing the propagation does.
func (m *Manager) unmount(rel string) error {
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
