// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poddir

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/validate"
)

// Directory and file names. They match the kubelet's, except for HooksDir and PinsDir.
const (
	PodsDir       = "pods" // in the root directory; the other names are in a pod directory
	VolumesDir    = "volumes"
	PluginsDir    = "plugins"
	ContainersDir = "containers"
	SubPathsDir   = "volume-subpaths"  // <volume>/<container>/<mount index>[.ro]
	PinsDir       = "volume-hostpaths" // <container>/<mount index>-<hash of the source>
	HooksDir      = "hooks"
	HostsFile     = "etc-hosts"
	UserNSFile    = "userns"
	// PluginPrefix precedes the volume kind in the subdirectories of VolumesDir and PluginsDir.
	PluginPrefix = "kubernetes.io~"
)

const (
	logDirMode         = 0o755
	terminationLogMode = 0o666 // writable by any container user
	hostsFileMode      = 0o644 // readable by any container user
)

const (
	terminationLogPrefix = "termination-log-"
	// keptTerminationLogs covers a container's new instance, the two that a pod status can report, and one whose creation failed.
	keptTerminationLogs = 4
)

// Path returns the directory of a pod, relative to the root directory.
func Path(uid types.UID) string { return filepath.Join(PodsDir, string(uid)) }

// VolumePath returns the directory of a volume, relative to the root directory.
func VolumePath(uid types.UID, kind host.VolumeKind, name string) string {
	return filepath.Join(Path(uid), VolumesDir, PluginPrefix+string(kind), name)
}

// LogPath returns the log directory of a pod, relative to the pod logs directory.
func LogPath(pod host.Pod) string { return pod.Namespace + "_" + pod.Name + "_" + string(pod.UID) }

// Abs returns the host path for a path relative to the root directory.
func (m *Manager) Abs(path string) string { return filepath.Join(m.RootDir, path) }

// Exists reports whether the pod has a directory. It also returns true if the check fails.
func (m *Manager) Exists(uid types.UID) bool {
	_, err := m.Root.Lstat(Path(uid))
	return !errors.Is(err, fs.ErrNotExist)
}

// EnsurePod creates the pod directory and the log directories of the pod and its containers.
func (m *Manager) EnsurePod(pod host.Pod, containers []string) error {
	if err := validate.Pod(pod); err != nil {
		return err
	}
	for _, container := range containers {
		if err := validate.Label("container", container); err != nil {
			return err
		}
	}
	if err := m.checkRoot(); err != nil {
		return err
	}
	defer m.Lock(pod.UID)()
	dir := Path(pod.UID)
	for _, path := range []string{dir, filepath.Join(dir, VolumesDir), filepath.Join(dir, PluginsDir), filepath.Join(dir, ContainersDir)} {
		if err := fsutil.EnsureDir(m.Root, path, fsutil.PrivateDirMode); err != nil {
			return err
		}
	}
	logDir := LogPath(pod)
	if err := fsutil.EnsureDir(m.Logs(), logDir, logDirMode); err != nil {
		return err
	}
	for _, container := range containers {
		if err := fsutil.EnsureDir(m.Logs(), filepath.Join(logDir, container), logDirMode); err != nil {
			return err
		}
	}
	return nil
}

// checkRoot checks that the open root directory is still the one that the runtime finds at its path. A mount may have hidden it.
func (m *Manager) checkRoot() error {
	opened, err := m.Root.Stat(".")
	if err != nil {
		return err
	}
	if current, err := os.Stat(m.RealRoot); err != nil || !os.SameFile(opened, current) {
		return fmt.Errorf("%s was replaced after this process started, possibly by a mount: restart the process: %w",
			m.RootDir, errdefs.ErrFailedPrecondition)
	}
	return nil
}

// EnsureTerminationLog creates the file for a container's termination message and returns its host path. An existing file is
// kept, because the container may have written to it. The files of old instances are removed.
func (m *Manager) EnsureTerminationLog(uid types.UID, container string, restartCount int32) (string, error) {
	if err := errors.Join(validate.UID(uid), validate.Label("container", container)); err != nil {
		return "", err
	}
	if restartCount < 0 {
		return "", fmt.Errorf("restart count %d is negative: %w", restartCount, errdefs.ErrInvalidArgument)
	}
	defer m.Lock(uid)()
	dir := filepath.Join(Path(uid), ContainersDir, container)
	if err := fsutil.EnsureDirs(m.Root, dir, fsutil.PrivateDirMode); err != nil {
		return "", err
	}
	m.pruneTerminationLogs(dir, int(restartCount))
	path := filepath.Join(dir, terminationLogPrefix+strconv.Itoa(int(restartCount)))
	file, err := m.Root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, terminationLogMode)
	switch {
	case errors.Is(err, fs.ErrExist):
		return m.Abs(path), nil
	case err != nil:
		return "", fmt.Errorf("creating the termination log of container %q: %w", container, err)
	}
	if err := errors.Join(file.Chmod(terminationLogMode), file.Close()); err != nil {
		return "", fmt.Errorf("creating the termination log of container %q: %w", container, errors.Join(err, m.Root.Remove(path)))
	}
	return m.Abs(path), nil
}

// pruneTerminationLogs ignores errors, which must not keep the container from starting. The next restart tries again.
func (m *Manager) pruneTerminationLogs(dir string, restartCount int) {
	entries, _ := fsutil.ReadDir(m.Root, dir)
	for _, entry := range entries {
		suffix, isLog := strings.CutPrefix(entry.Name(), terminationLogPrefix)
		instance, err := strconv.Atoi(suffix)
		if isLog && err == nil && instance <= restartCount-keptTerminationLogs {
			_ = m.Root.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// List returns the sorted UIDs of the pods that have a directory.
func (m *Manager) List() ([]types.UID, error) {
	entries, err := fs.ReadDir(m.Root.FS(), PodsDir)
	if err != nil {
		return nil, fmt.Errorf("listing pod directories: %w", err)
	}
	uids := make([]types.UID, 0, len(entries))
	for _, entry := range entries {
		if uid := types.UID(entry.Name()); entry.IsDir() && validate.UID(uid) == nil {
			uids = append(uids, uid)
		}
	}
	return uids, nil
}

// EnsureHostsFile writes the pod's /etc/hosts file in place and returns its host path.
func (m *Manager) EnsureHostsFile(_ context.Context, uid types.UID, content []byte) (string, error) {
	if err := validate.UID(uid); err != nil {
		return "", err
	}
	if len(content) > host.MaxHostsFile {
		return "", fmt.Errorf("hosts file has %d bytes; the limit is %d: %w", len(content), host.MaxHostsFile, errdefs.ErrInvalidArgument)
	}
	defer m.Lock(uid)()
	if err := fsutil.EnsureDirs(m.Root, Path(uid), fsutil.PrivateDirMode); err != nil {
		return "", err
	}
	path := filepath.Join(Path(uid), HostsFile)
	file, err := m.Root.OpenFile(path, os.O_RDWR|os.O_CREATE, hostsFileMode)
	if err != nil {
		return "", fmt.Errorf("creating the hosts file of pod %s: %w", uid, err)
	}
	if err := errors.Join(rewrite(file, content), file.Close()); err != nil {
		return "", fmt.Errorf("writing the hosts file of pod %s: %w", uid, err)
	}
	return m.Abs(path), nil
}

// rewrite replaces the content of file, if it differs, without the file ever being empty.
func rewrite(file *os.File, content []byte) error {
	if err := file.Chmod(hostsFileMode); err != nil {
		return err
	}
	current, err := io.ReadAll(io.LimitReader(file, int64(len(content))+1))
	if err != nil {
		return err
	}
	if bytes.Equal(current, content) {
		return nil
	}
	if _, err := file.WriteAt(content, 0); err != nil {
		return err
	}
	return file.Truncate(int64(len(content)))
}
