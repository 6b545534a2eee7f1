// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// The names sort first, so that the owner's files override these.
const (
	sysctlFile  = "/etc/sysctl.d/00-tombolo.conf"
	modulesFile = "/etc/modules-load.d/00-tombolo.conf"
	nfsFile     = "/etc/modprobe.d/00-tombolo.conf"

	kernelFileHeader = "# tombolo host install wrote this file. To override it, add a file with a later name.\n"
	nfsIDParameter   = "/sys/module/nfs/parameters/nfs4_unique_id"
)

const (
	conntrackMax     = "net.netfilter.nf_conntrack_max"
	conntrackBuckets = "net.netfilter.nf_conntrack_buckets"
)

// Sysctl is a value that the installer has changed.
type Sysctl struct {
	Name   string `json:"name"`
	Before int    `json:"before"`
	Value  int    `json:"value"`
}

// planSysctls returns what a kubelet and kube-proxy would change, of the values that pods notice and that are still the kernel's defaults.
func planSysctls(read func(name string) (int, bool), cpus int) (changes []Sysctl) {
	raise := func(name string, value int, defaults ...int) bool {
		current, ok := read(name)
		if !ok || current >= value || !slices.Contains(defaults, current) {
			return false
		}
		changes = append(changes, Sysctl{Name: name, Before: current, Value: value})
		return true
	}
	raise("vm.overcommit_memory", 1, 0)
	raise("net.netfilter.nf_conntrack_tcp_timeout_close_wait", 3600, 60)
	entries := min(max(32768*cpus, 131072), 1<<20)
	buckets, _ := read(conntrackBuckets)
	if raise(conntrackMax, entries, buckets, 4*buckets) { // before Linux 5.15, the default is four entries per bucket
		raise(conntrackBuckets, entries/4, buckets)
	}
	return changes
}

func (i *Installer) sysctlPath(name string) string {
	return i.path(filepath.Join("/proc/sys", strings.ReplaceAll(name, ".", "/")))
}

func (i *Installer) readSysctl(name string) (int, bool) {
	text, _ := os.ReadFile(i.sysctlPath(name))
	value, err := strconv.Atoi(strings.TrimSpace(string(text)))
	return value, err == nil
}

// writeSysctl only warns about a failure, which is usual in a container.
func (i *Installer) writeSysctl(name string, value int) {
	if err := os.WriteFile(i.sysctlPath(name), []byte(strconv.Itoa(value)), 0o600); err != nil {
		i.Warn(fmt.Errorf("setting the sysctl %s: %w", name, err))
	}
}

// tuneKernel changes each sysctl once, so that a repeated installation does not undo the owner's override.
func (i *Installer) tuneKernel() error {
	changes := slices.DeleteFunc(planSysctls(i.readSysctl, runtime.NumCPU()), func(change Sysctl) bool {
		return slices.ContainsFunc(i.record.Sysctls, func(done Sysctl) bool { return done.Name == change.Name })
	})
	i.record.Sysctls = append(i.record.Sysctls, changes...)
	if len(i.record.Sysctls) == 0 {
		return nil
	}
	if err := i.saveRecord(); err != nil {
		return err
	}
	for _, change := range changes {
		i.progress("Setting the sysctl %s to %d, as on other Kubernetes nodes.", change.Name, change.Value)
		i.writeSysctl(change.Name, change.Value)
	}
	var text strings.Builder
	for _, change := range i.record.Sysctls {
		fmt.Fprintf(&text, "%s = %d\n", change.Name, change.Value)
	}
	if err := i.writeKernelFile(sysctlFile, text.String()); err != nil {
		return err
	}
	if _, loaded := i.readSysctl(conntrackMax); !loaded {
		return nil
	}
	return i.writeKernelFile(modulesFile, "nf_conntrack\n") // its sysctls exist only once it is loaded
}

// identifyNFSClient gives the machine an NFSv4 identity that does not depend on its hostname, which clones share. Clients with one identity
// lose each other's locks. A share that is already mounted keeps its identity.
func (i *Installer) identifyNFSClient() error {
	current, err := os.ReadFile(i.path(nfsIDParameter))
	loaded := err == nil
	if i.System.Exists(nfsFile) || strings.TrimSpace(string(current)) != "" {
		return nil
	}
	id := rand.Text()
	if loaded {
		if err := os.WriteFile(i.path(nfsIDParameter), []byte(id), 0o600); err != nil {
			i.Warn(fmt.Errorf("setting the NFSv4 client identity: %w", err))
		}
	}
	return i.writeKernelFile(nfsFile, "options nfs nfs4_unique_id="+id+"\n")
}

func (i *Installer) writeKernelFile(path, settings string) error {
	if dir := filepath.Dir(path); !i.System.Exists(dir) {
		i.record.NewDirs = append(i.record.NewDirs, dir)
		if err := i.saveRecord(); err != nil {
			return err
		}
	}
	return i.System.WriteFile(path, []byte(kernelFileHeader+settings))
}

// restoreKernel undoes tuneKernel for the values that have not changed since, and removes the files of this installation.
func (i *Installer) restoreKernel() error {
	for _, change := range i.record.Sysctls {
		if current, ok := i.readSysctl(change.Name); ok && current == change.Value {
			i.writeSysctl(change.Name, change.Before)
		}
	}
	return i.System.Remove(sysctlFile, modulesFile, nfsFile)
}
