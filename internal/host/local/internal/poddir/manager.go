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
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/containerd/errdefs"
	"github.com/gofrs/flock"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
	"github.com/tombolo-dev/tombolo/internal/rootdir"
	"github.com/tombolo-dev/tombolo/internal/rootmount"
	"github.com/tombolo-dev/tombolo/internal/util/keylock"
)

// kubeletFile exists in the root directory of every kubelet, regardless of its configuration.
const kubeletFile = "cpu_manager_state"

// Manager owns the root directory and the pod logs directory. It is safe for concurrent use.
type Manager struct {
	// RootDir and LogsDir are the configured paths. RealRoot is RootDir with symlinks resolved, as the mount table shows it.
	RootDir, LogsDir, RealRoot string
	// Root is the open root directory.
	Root *os.Root

	systemRoot string
	mount      *rootmount.Mount // set by Share
	lock       *flock.Flock
	locks      keylock.Locks[types.UID]

	realLogs string // LogsDir with symlinks resolved
	logsMu   sync.Mutex
	logs     *os.Root // replaced by Logs
}

// Open creates and opens both directories and locks the root directory. It returns FailedPrecondition if another process holds
// the lock. systemRoot is the directory that contains /proc.
func Open(rootDir, logsDir, systemRoot string) (*Manager, error) {
	m := &Manager{RootDir: rootDir, LogsDir: logsDir, systemRoot: systemRoot}
	if err := m.open(); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

func (m *Manager) open() (err error) {
	if err := os.MkdirAll(m.RootDir, fsutil.PrivateDirMode); err != nil {
		return fmt.Errorf("creating the root directory (--root-dir on the node, --root on the host): %w", err)
	}
	if err := os.MkdirAll(m.LogsDir, logDirMode); err != nil {
		return fmt.Errorf("creating the pod logs directory (--pod-logs-dir): %w", err)
	}
	if m.RealRoot, err = filepath.EvalSymlinks(m.RootDir); err != nil {
		return fmt.Errorf("resolving the root directory: %w", err)
	}
	if m.realLogs, err = filepath.EvalSymlinks(m.LogsDir); err != nil {
		return fmt.Errorf("resolving the pod logs directory: %w", err)
	}
	if rel, ok := fsutil.Below(m.RealRoot, m.realLogs); ok && (rel == PodsDir || strings.HasPrefix(rel, PodsDir+"/")) {
		return fmt.Errorf("pod logs directory %s is among the pod directories and would be removed with them: set --pod-logs-dir to another path, such as %s: %w",
			m.LogsDir, filepath.Join(m.RootDir, "logs", "pods"), errdefs.ErrInvalidArgument)
	}
	if err := m.openDirs(); err != nil {
		return err
	}
	if _, err := m.Root.Lstat(kubeletFile); err == nil {
		return fmt.Errorf("%s is the root directory of a kubelet, whose pods would be removed: choose another (--root-dir on the node, --root on the host), or delete %s in it if the kubelet is no longer used: %w",
			m.RootDir, kubeletFile, errdefs.ErrInvalidArgument)
	}
	if m.lock, err = m.lockRoot(); err != nil {
		return err
	}
	return fsutil.EnsureDir(m.Root, PodsDir, fsutil.PrivateDirMode)
}

func (m *Manager) openDirs() (err error) {
	if m.Root, err = os.OpenRoot(m.RealRoot); err != nil {
		return fmt.Errorf("opening the root directory: %w", err)
	}
	if m.logs, err = os.OpenRoot(m.realLogs); err != nil {
		return fmt.Errorf("opening the pod logs directory: %w", err)
	}
	return nil
}

// Share puts the root directory on a shared mount, and opens the directories again there. Call it before any other method. A mount that
// cannot be shared affects only plugins, so that failure is left for mount.Shared to report.
func (m *Manager) Share(mount *rootmount.Mount) (err error) {
	m.mount = mount
	_ = mount.Share()
	if err := errors.Join(m.Root.Close(), m.logs.Close()); err != nil {
		return err
	}
	return m.openDirs()
}

// Close closes and unlocks the directories, and undoes Share unless the mount is in use.
func (m *Manager) Close() error {
	var errs []error
	if m.Root != nil {
		errs = append(errs, m.Root.Close())
	}
	m.logsMu.Lock()
	defer m.logsMu.Unlock()
	if m.logs != nil {
		errs = append(errs, m.logs.Close())
	}
	if m.mount != nil {
		m.mount.Undo()
	}
	if m.lock != nil {
		errs = append(errs, m.lock.Close())
	}
	return errors.Join(errs...)
}

// lockRoot locks the root directory until the result is closed. The kernel releases the lock however the process exits.
func (m *Manager) lockRoot() (*flock.Flock, error) {
	lock := flock.New(filepath.Join(m.RealRoot, rootdir.LockFile), flock.SetFlag(os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, fmt.Errorf("locking %s: %w", m.RootDir, err)
	}
	if !locked {
		return nil, fmt.Errorf("the root directory %s is in use by another tombolo process (pid %s); "+
			"stop that one or choose another directory: %w", m.RootDir, m.lockHolder(), errdefs.ErrFailedPrecondition)
	}
	// The PID is only informational: a full disk must not block the process that frees space on it.
	_ = m.Root.WriteFile(rootdir.LockFile, fmt.Appendln(nil, os.Getpid()), 0o600)
	return lock, nil
}

// lockHolder returns the PID in the lock file.
func (m *Manager) lockHolder() string {
	text, _ := m.Root.ReadFile(rootdir.LockFile)
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return "unknown"
	}
	return strconv.Itoa(pid)
}

// Logs returns the directory that is currently at the pod logs path, because the runtime writes to that path. Like the runtime,
// Logs recreates a deleted directory. A replaced os.Root stays usable for its readers until it is garbage collected.
func (m *Manager) Logs() *os.Root {
	m.logsMu.Lock()
	defer m.logsMu.Unlock()
	opened, err := m.logs.Stat(".")
	if err != nil {
		return m.logs // already closed
	}
	current, err := os.Stat(m.realLogs)
	if errors.Is(err, fs.ErrNotExist) && os.MkdirAll(m.realLogs, logDirMode) == nil {
		current, err = os.Stat(m.realLogs)
	}
	if err != nil || os.SameFile(opened, current) {
		return m.logs
	}
	if next, err := os.OpenRoot(m.realLogs); err == nil {
		m.logs = next
	}
	return m.logs
}

// Lock serializes changes to the directories of a pod. Take it before any lock that pods share.
func (m *Manager) Lock(uid types.UID) (unlock func()) {
	unlock, _ = m.locks.Lock(context.Background(), uid) // fails only if the context is done
	return unlock
}
