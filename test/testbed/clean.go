// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// tempPrefix is the name prefix of state directories in the temporary directory.
const tempPrefix = "tombolo-testbed-"

// Clean removes a testbed whose process has exited, in any state, with its state directory. A directory without a testbed is not an error.
// Do not call it for a testbed that another process still uses.
func Clean(ctx context.Context, stateDir string, log io.Writer) error {
	c, err := Open(stateDir)
	if isNotState(err) {
		return nil
	}
	if err != nil {
		return err
	}
	if log != nil {
		c.log = log
	}
	if err := c.Stop(ctx); err != nil {
		return err
	}
	if err := os.RemoveAll(c.StateDir()); err != nil {
		return fmt.Errorf("removing state directory: %w", err)
	}
	return nil
}

// CleanAbandoned removes every abandoned testbed, and logs each removal.
func CleanAbandoned(ctx context.Context, log io.Writer) error {
	dirs, err := Abandoned()
	if err != nil {
		return err
	}
	var failed []error
	for _, dir := range dirs {
		fmt.Fprintf(log, "cleaning %s\n", dir)
		failed = append(failed, Clean(ctx, dir, log))
	}
	return errors.Join(append(failed, CleanOrphans(ctx, log))...)
}

// Abandoned returns the state directories of unused testbeds in the temporary directory.
func Abandoned() ([]string, error) {
	stores, err := temporaryStores()
	if err != nil {
		return nil, err
	}
	var abandoned []string
	for _, st := range stores {
		if !st.get().inUse() {
			abandoned = append(abandoned, st.dir)
		}
	}
	return abandoned, nil
}

// temporaryStores opens the state of this user's testbeds in the temporary directory.
func temporaryStores() ([]*store, error) {
	matches, err := filepath.Glob(filepath.Join(os.TempDir(), tempPrefix+"*", stateFile))
	if err != nil {
		return nil, fmt.Errorf("listing testbeds: %w", err)
	}
	var stores []*store
	for _, m := range matches {
		st, err := openStore(filepath.Dir(m))
		if err != nil {
			continue // another user's, or removed meanwhile
		}
		stores = append(stores, st)
	}
	return stores, nil
}

// CleanOrphans removes the remains of testbeds that have cgroups, but neither a running etcd nor a state directory that is in use.
func CleanOrphans(ctx context.Context, log io.Writer) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	ids := map[string]bool{}
	for _, h := range all {
		groups, err := filepath.Glob(filepath.Join(h.Mount, runCgroup("*")))
		if err != nil {
			return fmt.Errorf("looking for orphaned testbeds: %w", err)
		}
		for _, g := range groups {
			ids[strings.TrimPrefix(filepath.Base(g), runCgroup(""))] = true
		}
	}
	stores, err := temporaryStores()
	if err != nil {
		return err
	}
	for _, st := range stores {
		if s := st.get(); s.inUse() {
			delete(ids, s.ID)
		}
	}
	var failed []error
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		processes, err := markedProcesses(id)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(processes, isRunningEtcd) {
			continue
		}
		fmt.Fprintf(log, "cleaning testbed %s\n", id)
		failed = append(failed, removeMarked(ctx, id))
	}
	return errors.Join(failed...)
}

// removeMarked kills and removes everything on the machine, outside the state directory, that carries the identifier.
func removeMarked(ctx context.Context, id string) error {
	return errors.Join(killMarked(ctx, id), removeCgroup(ctx, runCgroup(id)), removeLinks(ctx, bridgeName(id)))
}

// teardown stops and removes everything but the logs. Each step acts on the observed state, not the expected one, and a failed step does
// not prevent later ones.
func (c *Cluster) teardown(ctx context.Context) error {
	failed := []error{
		c.stopOthers(ctx),
		c.removeHosts(ctx),
		c.stopControlPlane(ctx),
		removeMarked(ctx, c.id),
		unmountBelow(c.StateDir()),
	}
	if err := errors.Join(failed...); err != nil {
		return fmt.Errorf("removing testbed %s in %s: %w", c.id, c.StateDir(), err)
	}
	return c.removeFiles()
}

// stopOthers stops, in reverse start order, the processes that belong neither to the control plane nor to a host. Most are node processes.
func (c *Cluster) stopOthers(ctx context.Context) error {
	var failed []error
	for _, p := range slices.Backward(c.store.get().Processes) {
		if p.Host == "" && !slices.Contains(controlPlane(), p.Name) {
			failed = append(failed, p.stop(ctx))
		}
	}
	return errors.Join(failed...)
}

func (c *Cluster) removeHosts(ctx context.Context) error {
	hosts := c.Hosts()
	failed := make([]error, len(hosts))
	var all sync.WaitGroup
	for i, h := range hosts {
		all.Go(func() { failed[i] = h.Remove(ctx) })
	}
	all.Wait()
	return errors.Join(failed...)
}

func (c *Cluster) stopControlPlane(ctx context.Context) error {
	processes := c.store.get().Processes
	var failed []error
	for _, name := range controlPlane() {
		for _, p := range processes {
			if p.Name == name {
				failed = append(failed, p.stop(ctx))
			}
		}
	}
	return errors.Join(failed...)
}

// unmountBelow unmounts everything below a directory. Hosts have their own mount namespaces, so it normally finds nothing, but the removal
// of the directory must never descend into a mount.
func unmountBelow(dir string) error {
	data, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return fmt.Errorf("listing mounts: %w", err)
	}
	var failed []error
	for _, point := range slices.Backward(mountsBelow(string(data), dir)) {
		if err := syscall.Unmount(point, syscall.MNT_DETACH); err != nil {
			failed = append(failed, fmt.Errorf("unmounting %s: %w", point, err))
		}
	}
	return errors.Join(failed...)
}

// mountsBelow returns the mount points below a directory in the order of the mount table. The kernel writes spaces in paths as octal
// escapes; state directories have none.
func mountsBelow(mountinfo, dir string) []string {
	var points []string
	for line := range strings.Lines(mountinfo) {
		if fields := strings.Fields(line); len(fields) > 4 && strings.HasPrefix(fields[4], dir+"/") {
			points = append(points, fields[4])
		}
	}
	return points
}

// removeFiles removes all files but the logs. It removes the state file last, so that a failed cleanup can be retried.
func (c *Cluster) removeFiles() error {
	entries, err := os.ReadDir(c.StateDir())
	if err != nil {
		return fmt.Errorf("removing testbed files: %w", err)
	}
	for _, e := range entries {
		if e.Name() == stateFile || e.Name() == filepath.Base(c.LogDir()) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(c.StateDir(), e.Name())); err != nil {
			return fmt.Errorf("removing testbed files: %w", err)
		}
	}
	if err := os.Remove(filepath.Join(c.StateDir(), stateFile)); err != nil {
		return fmt.Errorf("removing testbed files: %w", err)
	}
	return nil
}
