// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volumes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/containerd/errdefs"
	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/poddir"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
)

// localVolume is the stored record of a pod's use of a local PersistentVolume.
type localVolume struct {
	// Path is the volume's host path with symlinks resolved.
	Path string `json:"path"`
	// Given is set once the fsGroup has been applied, or if it must not be applied.
	Given bool `json:"given"`
}

// ensureLocal validates the path of a local PersistentVolume, applies the fsGroup and bind-mounts the path, so that restarted
// containers get the same disk even if it has been unmounted from that path. If another pod's use prevents the fsGroup change,
// the result holds the volume's actual group. Error messages are the kubelet's where it has one.
func (m *Manager) ensureLocal(ctx context.Context, uid types.UID, volume host.Volume) (host.ReadyVolume, error) {
	v := volume.Local
	ready := host.ReadyVolume{Path: v.Path}
	attr, err := mountAttr(v.MountOptions)
	if err == nil {
		err = checkHostPath(v.Path)
	}
	if err == nil && v.Alias != "" {
		err = validate.PersistentVolumeName(v.Alias)
	}
	if err != nil {
		return ready, err
	}
	file, err := openHost(ctx, v.Path, volume.NoLinks)
	switch {
	case err != nil && ctx.Err() != nil:
		return ready, err
	case errors.Is(err, fs.ErrNotExist):
		return ready, fmt.Errorf("path %q does not exist: %w", v.Path, errdefs.ErrFailedPrecondition)
	case err != nil:
		return ready, fmt.Errorf("inspecting local volume: %w: %w", err, errdefs.ErrFailedPrecondition)
	}
	defer file.Close()
	if err := checkLocal(file, v); err != nil || v.Block {
		return ready, err
	}
	if ready.OtherGroup, err = m.applyFSGroup(ctx, uid, volume, file); err != nil {
		return ready, err
	}
	if v.InPlace {
		return ready, nil
	}
	if ready.Path, err = m.mountLocal(uid, volume.Name, file, attr); err != nil {
		return ready, fmt.Errorf("mounting %s: %w", v.Path, err)
	}
	if v.Alias != "" {
		if err := m.mountAlias(uid, volume.Name, v.Alias); err != nil {
			return ready, fmt.Errorf("mounting %s as %s: %w", v.Path, v.Alias, err)
		}
	}
	return ready, nil
}

// checkLocal checks that the file type matches the volume mode: a block device for Block, and a directory otherwise.
func checkLocal(file *os.File, v *host.LocalVolume) error {
	info, err := file.Stat()
	if err != nil {
		return fmt.Errorf("inspecting local volume: %w: %w", err, errdefs.ErrFailedPrecondition)
	}
	kind := typeOf(info.Mode())
	switch {
	case v.Block && kind == v1.HostPathBlockDev, !v.Block && kind == v1.HostPathDirectory:
		return nil
	case v.Block:
		return fmt.Errorf("path %q is not a block device, it's a %s: %w", v.Path, kind, errdefs.ErrFailedPrecondition)
	case kind == v1.HostPathBlockDev:
		return fmt.Errorf("path %q is a block device, which Tombolo does not format or mount; mount its filesystem on the host and set the path to that directory: %w",
			v.Path, errdefs.ErrFailedPrecondition)
	default:
		return fmt.Errorf("path %q is not a directory, it's a %s: only directories are supported: %w", v.Path, kind, errdefs.ErrFailedPrecondition)
	}
}

// applyFSGroup changes the volume's ownership to the pod's fsGroup, once per pod. It skips a volume that another pod uses, so
// that pod keeps its access, and then returns the volume's group if it differs from the fsGroup.
func (m *Manager) applyFSGroup(ctx context.Context, uid types.UID, volume host.Volume, file *os.File) (*int64, error) {
	record, other, err := m.claimLocal(uid, volume, file)
	if errors.Is(err, errInUse) || err == nil && record.Given {
		return other, err
	}
	if err == nil {
		err = m.joinOwnershipChange(ctx, uid, volume, file)
	}
	if err != nil {
		return nil, fmt.Errorf("applyFSGroup failed for vol %s: %w", volume.Local.Path, err)
	}
	return nil, nil
}

// joinOwnershipChange starts the ownership change of an open directory, or joins the one in flight, and waits for it.
func (m *Manager) joinOwnershipChange(ctx context.Context, uid types.UID, volume host.Volume, file *os.File) error {
	return m.tasks.join(ctx, taskKey{uid, volume.Name}, func() (task, error) {
		own, err := fsutil.Dup(file) // the change can outlive the caller, which closes file
		return func(ctx context.Context) error {
			defer own.Close()
			return m.chownAndRecord(ctx, uid, volume, own)
		}, err
	})
}

func (m *Manager) chownAndRecord(ctx context.Context, uid types.UID, volume host.Volume, file *os.File) error {
	skipped, err := chownVolume(ctx, volume.Local, file)
	if err != nil {
		return err
	}
	if skipped.count > 0 {
		m.Logger.Warn("Failed to apply fsGroup to some files of a local volume", "path", file.Name(), "uid", uid,
			"group", *volume.Local.FSGroup, "files", skipped.count, "first_error", skipped.first)
	}
	defer m.Dirs.Lock(uid)()
	if ctx.Err() != nil { // the pod was removed
		return ctx.Err()
	}
	return m.writeLocal(uid, volume.Name, localVolume{Path: file.Name(), Given: true})
}

// chownVolume applies the fsGroup to the files that the pod sees. Unless the volume is used in place, that excludes submounts and
// includes the files that they hide, as in the bind mount of mountLocal.
func chownVolume(ctx context.Context, v *host.LocalVolume, file *os.File) (skippedFiles, error) {
	if !v.InPlace {
		fd, err := unix.OpenTree(int(file.Fd()), "", unix.AT_EMPTY_PATH|unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
		switch {
		case err == nil:
			file = os.NewFile(uintptr(fd), file.Name())
			defer file.Close()
		case !errors.Is(err, unix.ENOSYS): // before Linux 5.2
			return skippedFiles{}, err
		}
	}
	dir, err := fsutil.OpenDirAt(file, ".")
	if err != nil {
		return skippedFiles{}, err
	}
	defer dir.Close()
	skipped, err := chownTree(ctx, dir, int(*v.FSGroup), v.OnRootMismatch)
	if err != nil {
		return skipped, err
	}
	// The record of the change may be on another disk, and must not survive a power loss that the change does not. The top
	// directory changes last, so a journaling filesystem commits the whole change with it. Not every filesystem can sync.
	if err := dir.Sync(); err != nil && !errors.Is(err, unix.EINVAL) && !errors.Is(err, unix.EROFS) && !errors.Is(err, errors.ErrUnsupported) {
		return skipped, err
	}
	return skipped, nil
}

// errInUse is returned when another pod uses a ReadWriteOncePod volume.
var errInUse = fmt.Errorf("volume uses the ReadWriteOncePod access mode and is already in use by another pod: %w", errdefs.ErrFailedPrecondition)

// claimLocal records that the pod uses the directory, and returns the record and, if another pod's use prevents the fsGroup
// change, the directory's differing group. A claim survives restarts and lasts until the pod directory is removed.
func (m *Manager) claimLocal(uid types.UID, volume host.Volume, file *os.File) (localVolume, *int64, error) {
	defer m.Dirs.Lock(uid)()
	m.claims.Lock()
	defer m.claims.Unlock()
	record, err := m.readLocal(localRecordPath(uid, volume.Name))
	if err == nil && record.Path == file.Name() {
		return record, nil, nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return record, nil, err
	}
	record = localVolume{Path: file.Name(), Given: volume.Local.FSGroup == nil}
	if record.Given && !volume.Local.Sole {
		return record, nil, m.writeLocal(uid, volume.Name, record)
	}
	user, err := m.otherUser(uid, file.Name())
	switch {
	case err != nil:
		return record, nil, err
	case user != "" && volume.Local.Sole:
		return record, nil, errInUse
	}
	var other *int64
	if user != "" {
		st, err := fsutil.Stat(file)
		if err != nil {
			return record, nil, err
		}
		if group := int64(st.Gid); group != *volume.Local.FSGroup {
			other = &group
		}
		record.Given = true
		m.Logger.Warn("Skipped applying fsGroup to a local volume that another pod uses", "path", file.Name(), "uid", uid, "group", *volume.Local.FSGroup, "other", user)
	}
	return record, other, m.writeLocal(uid, volume.Name, record)
}

// otherUser returns a pod other than uid that has claimed path, or "" if there is none.
func (m *Manager) otherUser(uid types.UID, path string) (types.UID, error) {
	pods, err := m.Dirs.List()
	if err != nil {
		return "", err
	}
	for _, other := range pods {
		if other == uid {
			continue
		}
		names, err := fsutil.ReadDir(m.Dirs.Root, filepath.Dir(localRecordPath(other, "x")))
		if err != nil {
			return "", err
		}
		for _, name := range names {
			record, err := m.readLocal(localRecordPath(other, name.Name()))
			if err == nil && record.Path == path {
				return other, nil
			}
		}
	}
	return "", nil
}

// localRecordPath is the file of a pod's localVolume record, relative to the root directory.
func localRecordPath(uid types.UID, name string) string {
	return filepath.Join(poddir.Path(uid), poddir.PluginsDir, poddir.PluginPrefix+string(host.LocalVolumeMount), name)
}

// readLocal reads a localVolume record. A record truncated by a crash is returned as the zero value.
func (m *Manager) readLocal(path string) (localVolume, error) {
	var record localVolume
	content, err := m.Dirs.Root.ReadFile(path)
	if err != nil {
		return record, err
	}
	if !json.Valid(content) {
		return record, nil
	}
	return record, json.Unmarshal(content, &record)
}

func (m *Manager) writeLocal(uid types.UID, name string, record localVolume) error {
	path := localRecordPath(uid, name)
	return fsutil.WriteJSON(m.Dirs.Root, path, filepath.Join(filepath.Dir(path), rootdir.TempPrefix+name), record)
}
