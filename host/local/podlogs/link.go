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

	"github.com/tombolo-dev/tombolo/cri"
)

const (
	linkSuffix = ".log"
	// maxName is the longest name of a file in the common file systems, in bytes.
	maxName = 255
	// linksMode is that of the directory, which collectors read that are not root.
	linksMode = 0o755
)

// links are those that there should be.
type links struct {
	// targets are ours, by name, and of the containers that are named.
	targets map[string]string
	of      map[string]*runtimeapi.Container
	// stay are the names for all containers that there are, whoever looks after them.
	stay map[string]bool
}

func newLinks() *links {
	return &links{targets: map[string]string{}, of: map[string]*runtimeapi.Container{}, stay: map[string]bool{}}
}

func (l *links) keep(c *runtimeapi.Container) { l.stay[linkName(c)] = true }

// add wants a link to a log. A name that was cut may be that of several containers: the one that runs has it, else the newest.
func (l *links) add(c *runtimeapi.Container, log string) {
	name := linkName(c)
	if name != filepath.Base(name) {
		return // no Kubernetes made this name
	}
	if before := l.of[name]; before == nil || isRunning(c) || !isRunning(before) && c.GetCreatedAt() > before.GetCreatedAt() {
		l.targets[name], l.of[name] = log, c
	}
}

func isRunning(c *runtimeapi.Container) bool {
	return c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING
}

// linkName is the name by which collectors learn whose log it is: pod_namespace_container-id.log.
func linkName(c *runtimeapi.Container) string {
	l := c.GetLabels()
	name := fmt.Sprintf("%s_%s_%s-%s", l[cri.LabelPodName], l[cri.LabelPodNamespace], c.GetMetadata().GetName(), c.GetId())
	return name[:min(len(name), maxName-len(linkSuffix))] + linkSuffix
}

// link makes the links that are missing and removes those that lead to logs that are gone.
func (k *Keeper) link(l *links) error {
	if len(l.targets) > 0 {
		if err := os.MkdirAll(k.o.LinksDir, linksMode); err != nil {
			return err
		}
	}
	dir, err := os.OpenRoot(k.o.LinksDir)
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
		made := k.linked[name] == log
		if !made {
			made, err = linkOne(dir, name, log)
			errs = append(errs, err)
		}
		if made {
			linked[name] = log
		}
	}
	k.linked = linked
	hasContainer := func(name, _ string) bool { return l.stay[name] }
	return errors.Join(append(errs, k.unlink(dir, hasContainer))...)
}

// leave removes the links to logs that are gone, without asking the runtime. One that is not known to be ours stays while the directory
// of its log is there: whoever made it may be rotating that log.
func (k *Keeper) leave() {
	dir, err := os.OpenRoot(k.o.LinksDir)
	if err != nil {
		return // there are none
	}
	defer dir.Close()
	mayComeBack := func(name, log string) bool { return k.linked[name] != log && !isGone(filepath.Dir(log)) }
	if err := k.unlink(dir, mayComeBack); err != nil {
		k.o.Logger.Warn("links to logs that are gone are left", "error", err)
	}
}

// isGone says whether it is certain that nothing is at a path.
func isGone(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// linkOne makes a link once there is a log.
func linkOne(dir *os.Root, name, log string) (made bool, err error) {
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
	return err == nil, err
}

// unlink removes links into the directory of pod logs whose log is gone, whoever made them, but for those that are spared.
func (k *Keeper) unlink(dir *os.Root, spared func(name, log string) bool) error {
	entries, err := fs.ReadDir(dir.FS(), ".")
	errs := []error{err}
	for _, e := range entries {
		if e.Type() != fs.ModeSymlink {
			continue
		}
		log, err := dir.Readlink(e.Name())
		if err == nil && strings.HasPrefix(log, k.o.Dir+string(filepath.Separator)) && !spared(e.Name(), log) && isGone(log) {
			errs = append(errs, dir.Remove(e.Name()))
		}
	}
	return errors.Join(errs...)
}
