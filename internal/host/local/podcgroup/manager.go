// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podcgroup

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/opencontainers/cgroups"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// unlimited removes a limit in the cgroups library, where zero would leave the limit unchanged.
const unlimited = -1

// removeTries bounds the attempts to kill and remove a cgroup, whose processes may still be exiting or forking.
const removeTries = 5

// classes are the QoS classes in the order in which they are searched for a pod's cgroup.
var classes = []v1.PodQOSClass{v1.PodQOSBurstable, v1.PodQOSBestEffort, v1.PodQOSGuaranteed}

// Manager creates and removes pod and QoS cgroups.
type Manager struct {
	driver string
	open   open
	kill   func(pid int) error
}

// New returns a Manager for the cgroup driver "cgroupfs" or "systemd". It does not access the cgroup filesystem.
func New(driver string) *Manager {
	return &Manager{driver: driver, open: opener(driver), kill: func(pid int) error { return syscall.Kill(pid, syscall.SIGKILL) }}
}

// Existing returns a Manager for the cgroup driver that created Tombolo's cgroups on this machine, for callers that cannot rely on
// the runtime to report it.
func Existing() *Manager {
	if m := New(DriverSystemd); m.exists(group{root}) {
		return m
	}
	return New("cgroupfs")
}

// Ensure creates the pod's cgroup, applies its resources, and returns the cgroup parent for the pod's sandbox.
func (m *Manager) Ensure(pod host.PodCgroup) (parent string, err error) {
	g := podGroup(pod.Class, pod.UID)
	if err := m.set(g, pod.Resources, true); err != nil {
		return "", err
	}
	return g.name(m.driver), nil
}

const sharesPerCPU = 1024

// SetTiers sets the CPU shares of the QoS cgroups; BestEffort gets the minimum. Their parent cgroups get the shares of all
// CPUs, because with the default shares other processes on the host could starve the pods.
func (m *Manager) SetTiers(cpus int, burstableShares int64) error {
	all := host.CgroupResources{CPUShares: int64(cpus) * sharesPerCPU}
	return errors.Join(
		m.set(group{root}, all, false),
		m.set(group{root, kubepods}, all, false),
		m.set(qosGroup(v1.PodQOSBurstable), host.CgroupResources{CPUShares: burstableShares}, false),
		m.set(qosGroup(v1.PodQOSBestEffort), host.CgroupResources{CPUShares: cri.MinCPUShares}, false),
	)
}

// set creates a cgroup and applies r. PID and hugetlb limits are applied only if isPod is set.
func (m *Manager) set(g group, r host.CgroupResources, isPod bool) error {
	shares := max(r.CPUShares, cri.MinCPUShares)
	resources := &cgroups.Resources{
		// The library uses CpuShares on cgroup v1 and CpuWeight on cgroup v2.
		CpuShares: uint64(shares), CpuWeight: cpuWeight(shares),
		CpuQuota: orUnlimited(r.CPUQuota), CpuPeriod: cri.CPUPeriodMicros, Memory: orUnlimited(r.MemoryBytes),
		SkipDevices: true, SkipFreezeOnSet: true,
	}
	cg, err := m.open(g.config(m.driver, resources), limitControllers...)
	if err != nil {
		return fmt.Errorf("opening cgroup %s: %w", g.name(m.driver), err)
	}
	if err := cg.Apply(-1); err != nil { // -1 creates the cgroup without adding a process
		return fmt.Errorf("creating cgroup %s: %w", g.name(m.driver), err)
	}
	if isPod {
		resources.PidsLimit = ptr.To(orUnlimited(r.PIDs))
		if r.PIDs <= 0 && !limitsPIDs(cg.Path("pids")) {
			resources.PidsLimit = nil // no pids controller, and no limit requested
		}
		resources.HugetlbLimit = hugePages(cg.Path("hugetlb"), r.HugePages)
	}
	if err := cg.Set(resources); err != nil {
		return fmt.Errorf("setting the resources of cgroup %s: %w", g.name(m.driver), err)
	}
	return nil
}

// cpuWeight maps cgroup v1 shares (2..262144) linearly to a cgroup v2 weight (1..10000), as the kubelet does. Newer runtimes use a
// nonlinear mapping for container cgroups.
func cpuWeight(shares int64) uint64 {
	const minShares, maxShares, maxWeight = cri.MinCPUShares, 262144, 10000
	shares = min(max(shares, minShares), maxShares)
	return uint64(1 + (shares-minShares)*(maxWeight-1)/(maxShares-minShares))
}

// limitsPIDs reports whether the cgroup at dir has the pids controller. On cgroup v2, dir exists either way.
func limitsPIDs(dir string) bool {
	return dir != "" && pathExists(filepath.Join(dir, "pids.max"))
}

// hugePages returns a limit for each page size that the cgroup at dir supports. Sizes that are not in limits get zero.
func hugePages(dir string, limits []host.HugePageLimit) []*cgroups.HugepageLimit {
	if dir == "" {
		return nil
	}
	var out []*cgroups.HugepageLimit
	for _, size := range cgroups.HugePageSizes() {
		if prefix := filepath.Join(dir, "hugetlb."+size); !pathExists(prefix+".limit_in_bytes") && !pathExists(prefix+".max") { // cgroup v1, v2
			continue
		}
		limit := &cgroups.HugepageLimit{Pagesize: size}
		for _, l := range limits {
			if cri.HugePageName(l.PageBytes) == size {
				limit.Limit = uint64(max(l.Bytes, 0))
			}
		}
		out = append(out, limit)
	}
	return out
}

func orUnlimited(limit int64) int64 {
	if limit <= 0 {
		return unlimited
	}
	return limit
}

// Exists reports whether the pod has a cgroup, even a partly removed one, in any QoS class.
func (m *Manager) Exists(uid types.UID) bool {
	return slices.ContainsFunc(classes, func(class v1.PodQOSClass) bool { return m.exists(podGroup(class, uid)) })
}

func (m *Manager) exists(g group) bool {
	_, found, _ := m.find(g)
	return found
}

// find opens a cgroup and reports whether it exists. An interrupted removal can leave a cgroup in only some v1 hierarchies.
func (m *Manager) find(g group) (cg cgroups.Manager, found bool, err error) {
	if cg, err = m.open(g.config(m.driver, &cgroups.Resources{SkipDevices: true})); err != nil {
		return nil, false, fmt.Errorf("opening cgroup %s: %w", g.name(m.driver), err)
	}
	return cg, slices.ContainsFunc(slices.Collect(maps.Values(cg.GetPaths())), pathExists), nil
}

func pathExists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// RemoveParents removes Tombolo's top-level cgroup with everything below it, and reports whether it did. It kills nothing: cgroups
// that contain a process are in use by another node on this machine, and stay.
func (m *Manager) RemoveParents() (bool, error) {
	g := group{root}
	cg, found, err := m.find(g)
	if !found {
		return false, err
	}
	pids, err := cg.GetAllPids()
	if len(pids) > 0 {
		return false, nil
	}
	if err == nil || errors.Is(err, os.ErrNotExist) { // on cgroup v1, the cgroup may exist in only some hierarchies
		err = cg.Destroy()
	}
	if err != nil {
		return false, fmt.Errorf("removing cgroup %s: %w", g.name(m.driver), err)
	}
	return true, nil
}

// Remove kills the processes left in the pod's cgroup, in any QoS class, and removes it. A missing cgroup is not an error.
func (m *Manager) Remove(uid types.UID) error {
	var errs []error
	for _, class := range classes {
		errs = append(errs, m.remove(podGroup(class, uid)))
	}
	return errors.Join(errs...)
}

func (m *Manager) remove(g group) error {
	cg, found, err := m.find(g)
	if !found {
		return err
	}
	for range removeTries {
		m.killAll(cg)
		if err = cg.Destroy(); err == nil {
			return nil
		}
	}
	return fmt.Errorf("removing cgroup %s: %w", g.name(m.driver), err)
}

// killAll kills the cgroup's processes. It ignores errors, because a surviving process makes the cgroup's removal fail.
func (m *Manager) killAll(cg cgroups.Manager) {
	pids, err := cg.GetAllPids()
	if err != nil {
		return // the cgroup is partly removed
	}
	for _, pid := range pids {
		_ = m.kill(pid) // the process may have exited already
	}
}
