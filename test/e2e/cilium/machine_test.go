// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cilium

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
	"github.com/tombolo-dev/tombolo/test/nodes"
	"github.com/tombolo-dev/tombolo/test/poll"
)

const sysctlDir = "/proc/sys"

// ciliumSysctls are those that Cilium's agent tries to write, and that belong to no namespace.
var ciliumSysctls = []string{"kernel/timer_migration", "kernel/unprivileged_bpf_disabled"}

// volatileSysctls change without Cilium: the first with each process, and the others with each run of make e2e on this machine.
var volatileSysctls = []string{
	"kernel/ns_last_pid", "fs/inotify/max_user_instances", "user/max_inotify_instances", "vm/nr_hugepages", "vm/nr_hugepages_mempolicy",
}

// machine is the state of this machine that Cilium would change if it were not confined.
type machine struct {
	sysctls  map[string]string
	programs []cgroupProgram
}

// A cgroupProgram is a BPF program that is attached to a cgroup.
type cgroupProgram struct {
	Cgroup     string `json:"-"`
	ID         int    `json:"id"`
	Name       string `json:"name"`
	AttachType string `json:"attach_type"`
}

func readMachine(t *testing.T) machine {
	t.Helper()
	return machine{sysctls: readSysctls(t), programs: readCgroupPrograms(t)}
}

// readSysctls returns the settings among the sysctls, including those of the machine's network namespace.
func readSysctls(t *testing.T) map[string]string {
	t.Helper()
	const readWrite = 0o600
	values := map[string]string{}
	// The directory of a network interface may vanish during the walk, and some sysctls are unreadable until they are set.
	framework.Must(t, fs.WalkDir(os.DirFS(sysctlDir), ".", func(name string, _ fs.DirEntry, _ error) error {
		path := filepath.Join(sysctlDir, name)
		if info, err := os.Stat(path); err == nil && info.Mode().Perm()&readWrite == readWrite {
			if value, err := os.ReadFile(path); err == nil {
				values[name] = strings.TrimSpace(string(value))
			}
		}
		return nil
	}))
	return values
}

// readCgroupPrograms returns the programs of all cgroups, except for the device filters that runc attaches to each container.
func readCgroupPrograms(t *testing.T) []cgroupProgram {
	t.Helper()
	var tree []struct {
		Cgroup   string          `json:"cgroup"`
		Programs []cgroupProgram `json:"programs"`
	}
	// bpftool fails if a cgroup is removed during its walk.
	poll.Eventually(t, framework.Timeout, "the list of cgroup programs", func() error {
		out, err := exec.CommandContext(t.Context(), "bpftool", "--json", "cgroup", "tree").Output()
		if err != nil {
			return fmt.Errorf("running bpftool: %w: %s", err, out)
		}
		return json.Unmarshal(out, &tree)
	})
	var programs []cgroupProgram
	for _, group := range tree {
		for _, program := range group.Programs {
			if program.AttachType != "cgroup_device" {
				program.Cgroup = group.Cgroup
				programs = append(programs, program)
			}
		}
	}
	return programs
}

func (c cluster) requireSameSysctls(before machine) {
	now := readSysctls(c.T)
	for name, was := range before.sysctls {
		// Those of a removed network interface no longer exist.
		if is, exists := now[name]; exists && is != was && !slices.Contains(volatileSysctls, name) {
			c.Errorf("the sysctl %s has changed from %q to %q", name, was, is)
		}
	}
	// The machine may have had Cilium's values from the start.
	for _, name := range ciliumSysctls {
		if before.sysctls[name] == "" || now[name] == "" {
			c.Errorf("the sysctl %s was not compared", name)
		}
		for _, worker := range c.workers {
			if _, err := worker.Node.Host.Exec(c.Context(), "test", "!", "-w", filepath.Join(sysctlDir, name)); err != nil {
				c.Errorf("the sysctl %s is writable on %s: %v", name, worker.Name, err)
			}
		}
	}
}

// requireConfinedPrograms also requires that each node has programs if Cilium replaces kube-proxy, so the list cannot be empty by mistake.
func (c cluster) requireConfinedPrograms(before machine, mode nodes.CiliumMode) {
	outside := slices.DeleteFunc(readCgroupPrograms(c.T), func(p cgroupProgram) bool { return slices.Contains(before.programs, p) })
	for _, worker := range c.workers {
		_, dir, err := worker.Node.Host.CgroupV2()
		framework.Must(c.T, err)
		onWorker := func(p cgroupProgram) bool { return strings.HasPrefix(p.Cgroup+"/", dir+"/") }
		if mode == nodes.CiliumWithoutKubeProxy && !slices.ContainsFunc(outside, onWorker) {
			c.Errorf("no program is attached to %s, although Cilium translates Service addresses there", dir)
		}
		outside = slices.DeleteFunc(outside, onWorker)
	}
	for _, program := range outside {
		c.Errorf("a program was attached outside the nodes' cgroups: %+v", program)
	}
}
