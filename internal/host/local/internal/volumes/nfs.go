// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// EnsureNFSMount calls mount with a pod's mount point unless a share is mounted there, or joins the call that is in flight. It never
// accesses the share, and does not hold the pod's lock while mount runs.
func (m *Manager) EnsureNFSMount(ctx context.Context, uid types.UID, name string, mount func(context.Context, string) error) (string, error) {
	if err := errors.Join(validate.UID(uid), validate.PersistentVolumeName(name)); err != nil {
		return "", err
	}
	rel := poddir.VolumePath(uid, host.NFSMount, name)
	run := func(ctx context.Context) error {
		if mounted, err := m.Dirs.InMountTable(rel); err != nil || mounted {
			return err
		}
		unlock := m.Dirs.Lock(uid)
		err := fsutil.EnsureDirs(m.Dirs.Root, rel, fsutil.PrivateDirMode)
		unlock()
		if err != nil {
			return err
		}
		if m.Dirs.HasFiles(rel) {
			m.Logger.Warn("Mounting an NFS share over files that were written while it was not mounted; they are kept", "uid", uid, "path", m.Dirs.Abs(rel))
		}
		if err := mount(ctx, filepath.Join(m.Dirs.RealRoot, rel)); err != nil {
			return err
		}
		// A container would otherwise write to the empty mount point, and lose that data with the pod.
		if mounted, err := m.Dirs.InMountTable(rel); err != nil || mounted {
			return err
		}
		return fmt.Errorf("the mount helper succeeded, but nothing is mounted at %s: %w", m.Dirs.Abs(rel), errdefs.ErrFailedPrecondition)
	}
	return m.Dirs.Abs(rel), m.tasks.join(ctx, taskKey{uid, rel}, func() (task, error) { return run, nil })
}
