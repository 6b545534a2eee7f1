// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podlogs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host/local/internal/fsutil"
)

const (
	linkSuffix = ".log"
	// maxName is the file name length limit in bytes on common filesystems.
	maxName = 255
	// linksMode lets non-root log collectors read the symlink directory.
	linksMode = 0o755
)

// links is the desired state of the symlink directory. All maps are keyed by symlink name.
type links struct {
	targets map[string]string                // log paths of the containers that this process manages
	of      map[string]*runtimeapi.Container // the container behind each target
	stay    map[string]bool                  // all existing containers, including those of other processes
}

func newLinks() *links {
	return &links{targets: map[string]string{}, of: map[string]*runtimeapi.Container{}, stay: map[string]bool{}}
}

func (l *links) keep(c *runtimeapi.Container) { l.stay[linkName(c)] = true }

// add requests a symlink to log. If truncated names collide, the running container wins, or else the newest.
func (l *links) add(c *runtimeapi.Container, log string) {
	name := linkName(c)
	if name != filepath.Base(name) {
		return // a valid Kubernetes name has no path separator
	}
	if before := l.of[name]; before == nil || isRunning(c) || !isRunning(before) && c.GetCreatedAt() > before.GetCreatedAt() {
		l.targets[name], l.of[name] = log, c
	}
}

func isRunning(c *runtimeapi.Container) bool {
	return c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING
}

// linkName returns the name that log collectors parse: <pod>_<namespace>_<container>-<id>.log.
func linkName(c *runtimeapi.Container) string {
	l := c.GetLabels()
	name := fmt.Sprintf("%s_%s_%s-%s", l[cri.LabelPodName], l[cri.LabelPodNamespace], c.GetMetadata().GetName(), c.GetId())
	return name[:min(len(name), maxName-len(linkSuffix))] + linkSuffix
}

// Link creates the symlink in linksDir to the log of a container that has just started, if that log is below dir. It may be
// called while a Rotator runs, which later removes the symlink.
func Link(status *runtimeapi.ContainerStatus, dir, linksDir string) error {
	name := linkName(&runtimeapi.Container{Id: status.GetId(), Metadata: status.GetMetadata(), Labels: status.GetLabels()})
	log, below := fsutil.Below(dir, status.GetLogPath())
	if !below || name != filepath.Base(name) {
		return nil
	}
	if err := os.MkdirAll(linksDir, linksMode); err != nil {
		return err
	}
	root, err := os.OpenRoot(linksDir)
	if err != nil {
		return err
	}
	defer root.Close()
	_, err = linkOne(root, name, filepath.Join(dir, log))
	return err
}

// link creates missing symlinks and removes the dangling symlinks of deleted containers.
func (r *Rotator) link(l *links) error {
	if len(l.targets) > 0 {
		if err := os.MkdirAll(r.o.LinksDir, linksMode); err != nil {
			return err
		}
	}
	dir, err := os.OpenRoot(r.o.LinksDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	var errs []error
	linked := map[string]string{}
	for name, log := range l.targets {
		created := r.linked[name] == log
		if !created {
			created, err = linkOne(dir, name, log)
			errs = append(errs, err)
		}
		if created {
			linked[name] = log
		}
	}
	r.linked = linked
	hasContainer := func(name, _ string) bool { return l.stay[name] }
	return errors.Join(append(errs, r.unlink(dir, hasContainer))...)
}

// RemoveDangling removes dangling symlinks without calling the runtime, and uses only the options Dir and LinksDir. It keeps a symlink
// that may belong to another process while the log's directory exists, because that process may be rotating the log. It must not be
// called during Run.
func (r *Rotator) RemoveDangling() error {
	dir, err := os.OpenRoot(r.o.LinksDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	mayComeBack := func(name, log string) bool { return r.linked[name] != log && !isGone(filepath.Dir(log)) }
	return r.unlink(dir, mayComeBack)
}

// isGone reports whether path definitely does not exist.
func isGone(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// linkOne creates or corrects the symlink to log, unless log does not exist yet.
func linkOne(dir *os.Root, name, log string) (created bool, err error) {
	if isGone(log) {
		return false, nil
	}
	target, err := dir.Readlink(name)
	switch {
	case err == nil && target == log:
		return true, nil
	case err == nil:
		err = dir.Remove(name)
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err == nil {
		err = dir.Symlink(log, name)
	}
	if errors.Is(err, fs.ErrExist) { // Link and the Rotator raced; the next check verifies the target
		return false, nil
	}
	return err == nil, err
}

// unlink removes dangling symlinks into the pod logs directory, regardless of their creator, unless spared returns true.
func (r *Rotator) unlink(dir *os.Root, spared func(name, log string) bool) error {
	entries, err := fs.ReadDir(dir.FS(), ".")
	errs := []error{err}
	for _, e := range entries {
		if e.Type() != fs.ModeSymlink {
			continue
		}
		log, err := dir.Readlink(e.Name())
		if err == nil && strings.HasPrefix(log, r.o.Dir+string(filepath.Separator)) && !spared(e.Name(), log) && isGone(log) {
			errs = append(errs, dir.Remove(e.Name()))
		}
	}
	return errors.Join(errs...)
}
