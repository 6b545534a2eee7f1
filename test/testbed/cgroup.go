// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// systemCgroup contains a host's own processes. In cgroup v2, a cgroup with processes cannot delegate controllers to its children, so the
// root of the host's cgroup namespace must be empty.
const systemCgroup = "system"

// controlPlaneCgroup is a sibling of the hosts' cgroups. No host can have this name.
const controlPlaneCgroup = "control.plane"

// Values of Options.ControlPlaneWeight.
const (
	// testWeight applies with Options.SaveCPU.
	testWeight = 4
	// MaxControlPlaneWeight is the limit of cgroup v2.
	MaxControlPlaneWeight = 100
)

// A hierarchy is one mounted cgroup tree: one of several in v1 and hybrid set-ups, the only one in v2.
type hierarchy struct {
	Mount   string
	unified bool // cgroup v2
}

// parseHierarchies finds the cgroup mounts in the content of /proc/self/mountinfo. There is only one cgroup v2 tree, although Cilium and
// Calico mount it a second time. The first mount is the system's.
func parseHierarchies(mountinfo string) []hierarchy {
	var found []hierarchy
	for line := range strings.Lines(mountinfo) {
		before, after, _ := strings.Cut(line, " - ")
		left, right := strings.Fields(before), strings.Fields(after)
		if len(left) < 5 || len(right) == 0 {
			continue
		}
		kind := right[0]
		again := kind == "cgroup2" && slices.ContainsFunc(found, func(h hierarchy) bool { return h.unified })
		if kind == "cgroup" || kind == "cgroup2" && !again {
			found = append(found, hierarchy{Mount: left[4], unified: kind == "cgroup2"})
		}
	}
	return found
}

func hierarchies() ([]hierarchy, error) {
	data, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil, fmt.Errorf("finding cgroups: %w", err)
	}
	found := parseHierarchies(string(data))
	if len(found) == 0 {
		return nil, errors.New("finding cgroups: no cgroup file system is mounted")
	}
	return found, nil
}

// runCgroup is the name, in each hierarchy, of the cgroup that holds the hosts and the control plane of a testbed.
func runCgroup(id string) string { return "tombolo-testbed-" + id }

// CgroupV2 returns the machine's mount point of cgroup v2, and the directory below it that is the root of the host's cgroup namespace. On
// the host, that mount point shows only this directory. It fails on a machine that has only cgroup v1.
func (h *Host) CgroupV2() (mount, dir string, err error) {
	all, err := hierarchies()
	if err != nil {
		return "", "", err
	}
	for _, found := range all {
		if found.unified {
			return found.Mount, filepath.Join(found.Mount, runCgroup(h.cluster.id), h.name), nil
		}
	}
	return "", "", fmt.Errorf("finding the cgroup of %s: cgroup v2 is not mounted", h.name)
}

// makeHostCgroup creates a host's cgroups in every hierarchy, with the controllers and CPUs of their parents.
func makeHostCgroup(id, host string) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	for _, h := range all {
		if err := h.makeCgroup(len(all) > 1, runCgroup(id), host, systemCgroup); err != nil {
			return err
		}
	}
	return nil
}

// makeCgroup creates the missing cgroups along a path. hybrid means that the machine has other hierarchies too.
func (h hierarchy) makeCgroup(hybrid bool, path ...string) error {
	parent := h.Mount
	for _, name := range path {
		// For the host's own cgroup, the boot script does this after it has moved its processes to the cgroup "system".
		if h.unified && name != systemCgroup {
			if err := delegate(parent); err != nil && !hybrid {
				return err
			}
		}
		child := filepath.Join(parent, name)
		if err := os.Mkdir(child, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("creating cgroup: %w", err)
		}
		if err := inheritCPUs(parent, child); err != nil {
			return err
		}
		parent = child
	}
	return nil
}

// addToControlPlaneCgroup moves a process into the testbed's share of the CPUs, and gives it precedence over the hosts there.
//
// The kernel divides the CPUs evenly among the cgroups of all testbeds and the cgroup or autogroup of the tests. In the latter, all control
// planes would have to split one share with every test, node process and kubectl. A nice value has no effect across these groups.
func addToControlPlaneCgroup(id string, pid, relativeWeight int) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	for _, h := range all {
		if !h.hasCPUController() {
			continue
		}
		file, weight := "cpu.shares", 1024*relativeWeight
		if h.unified {
			file, weight = "cpu.weight", 100*relativeWeight
		}
		if err := h.makeCgroup(len(all) > 1, runCgroup(id), controlPlaneCgroup); err != nil {
			return err
		}
		group := filepath.Join(h.Mount, runCgroup(id), controlPlaneCgroup)
		if err := os.WriteFile(filepath.Join(group, file), []byte(strconv.Itoa(weight)), 0); err != nil {
			return fmt.Errorf("setting the CPU weight of the control plane: %w", err)
		}
		if err := os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0); err != nil {
			return fmt.Errorf("moving process %d to the cgroup of the control plane: %w", pid, err)
		}
	}
	return nil
}

func (h hierarchy) hasCPUController() bool {
	if !h.unified {
		return exists(filepath.Join(h.Mount, "cpu.shares"))
	}
	controllers, _ := os.ReadFile(filepath.Join(h.Mount, "cgroup.controllers"))
	return slices.Contains(strings.Fields(string(controllers)), "cpu")
}

// delegate enables all controllers of a v2 cgroup for its children. In a hybrid hierarchy the kernel may reject some.
func delegate(group string) error {
	data, err := os.ReadFile(filepath.Join(group, "cgroup.controllers"))
	if err != nil {
		return fmt.Errorf("delegating cgroup controllers: %w", err)
	}
	for controller := range strings.FieldsSeq(string(data)) {
		if err := os.WriteFile(filepath.Join(group, "cgroup.subtree_control"), []byte("+"+controller), 0); err != nil {
			return fmt.Errorf("delegating cgroup controller %s: %w", controller, err)
		}
	}
	return nil
}

// inheritCPUs fills the v1 cpuset of a new cgroup, which accepts no process while it is empty. In v2, an empty cpuset inherits the
// parent's, and the root has none.
func inheritCPUs(parent, child string) error {
	for _, name := range []string{"cpuset.cpus", "cpuset.mems"} {
		data, err := os.ReadFile(filepath.Join(child, name))
		if err != nil || strings.TrimSpace(string(data)) != "" {
			continue // another controller
		}
		data, err = os.ReadFile(filepath.Join(parent, name))
		if errors.Is(err, fs.ErrNotExist) || err == nil && len(strings.TrimSpace(string(data))) == 0 {
			continue
		}
		if err != nil {
			return fmt.Errorf("reading cpuset: %w", err)
		}
		if err := os.WriteFile(filepath.Join(child, name), data, 0); err != nil {
			return fmt.Errorf("setting cpuset: %w", err)
		}
	}
	return nil
}

// removeCgroup kills every process in a cgroup, in all hierarchies (the path is relative to their mounts), and removes it with its
// children. A missing cgroup is not an error.
func removeCgroup(ctx context.Context, path string) error {
	ctx, cancel := context.WithTimeout(ctx, removeCgroupTimeout)
	defer cancel()
	var members int
	var err error
	removed := poll(ctx, func() bool {
		var groups []string
		if groups, err = cgroupsBelow(path); err != nil {
			return false
		}
		if members = killMembers(groups); members > 0 {
			return false
		}
		err = removeCgroups(groups)
		return err == nil
	})
	switch {
	case removed == nil:
		return nil
	case err != nil:
		return err
	default:
		return fmt.Errorf("killing the processes of cgroup %s: %d are left: %w", path, members, removed)
	}
}

// removeCgroupTimeout allows for a busy machine, because a killed process must be scheduled before it can exit.
const removeCgroupTimeout = time.Minute

// cgroupsBelow returns a cgroup and its descendants in each hierarchy, parents first. A dying process may have created one since the last
// call.
func cgroupsBelow(path string) ([]string, error) {
	all, err := hierarchies()
	if err != nil {
		return nil, err
	}
	var groups []string
	for _, h := range all {
		top := filepath.Join(h.Mount, path)
		err := filepath.WalkDir(top, func(name string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				groups = append(groups, name)
			}
			return nil // a cgroup that vanishes during the walk needs no removal
		})
		if err != nil {
			return nil, fmt.Errorf("listing cgroup %s: %w", top, err)
		}
	}
	return groups, nil
}

// killMembers kills the processes in the cgroups and returns how many it found.
func killMembers(groups []string) int {
	pids := members(groups)
	for _, g := range groups {
		// A frozen process does not die: first in v1, then in v2, where one write kills all, forks included.
		if exists(filepath.Join(g, "freezer.state")) {
			_ = os.WriteFile(filepath.Join(g, "freezer.state"), []byte("THAWED"), 0)
		}
		if exists(filepath.Join(g, "cgroup.kill")) {
			_ = os.WriteFile(filepath.Join(g, "cgroup.kill"), []byte("1"), 0)
		}
	}
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	return len(pids)
}

// members returns the processes in the cgroups, except this one, in ascending order.
func members(groups []string) []int {
	pids := map[int]bool{}
	for _, g := range groups {
		data, err := os.ReadFile(filepath.Join(g, "cgroup.procs"))
		if err != nil {
			continue
		}
		for field := range strings.FieldsSeq(string(data)) {
			if pid, err := strconv.Atoi(field); err == nil && pid > 0 && pid != os.Getpid() {
				pids[pid] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(pids))
}

// removeCgroups removes cgroups, children first. The kernel may hold one for a moment after its last process has exited.
func removeCgroups(groups []string) error {
	for _, g := range slices.Backward(groups) {
		if err := syscall.Rmdir(g); err != nil && !errors.Is(err, syscall.ENOENT) {
			return fmt.Errorf("removing cgroup %s: %w", g, err)
		}
	}
	return nil
}
