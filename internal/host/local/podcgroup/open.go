// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podcgroup

import (
	"path/filepath"
	"slices"
	"sync"

	"github.com/opencontainers/cgroups"
	"github.com/opencontainers/cgroups/manager"
)

// limitControllers are the cgroup v1 controllers that enforce pod limits. The runtime creates the pod's cgroup in the other
// hierarchies on demand; creating it there as well would take longer than setting all limits.
var limitControllers = []string{"cpu", "memory", "pids", "hugetlb"}

// open returns a manager for a cgroup. On cgroup v1, a non-empty only restricts the manager to those controllers.
type open func(group *cgroups.Cgroup, only ...string) (cgroups.Manager, error)

// opener returns the open function for a driver. For cgroupfs it caches the controllers' mount points, which the library would
// otherwise look up on every open on cgroup v1.
func opener(driver string) open {
	if driver == DriverSystemd {
		return func(group *cgroups.Cgroup, _ ...string) (cgroups.Manager, error) { return manager.New(group) }
	}
	mounts := sync.OnceValue(func() map[string]string {
		top, err := manager.New(&cgroups.Cgroup{Path: "/", Resources: &cgroups.Resources{SkipDevices: true}})
		if err != nil {
			return nil // manager.New below retries for each cgroup and returns the error
		}
		return top.GetPaths()
	})
	return func(group *cgroups.Cgroup, only ...string) (cgroups.Manager, error) {
		all := len(only) == 0 || cgroups.IsCgroup2UnifiedMode() // cgroup v2 has one directory for all controllers
		paths := map[string]string{}
		for controller, mount := range mounts() {
			if all || slices.Contains(only, controller) {
				paths[controller] = filepath.Join(mount, group.Path)
			}
		}
		if len(paths) == 0 {
			return manager.New(group)
		}
		return manager.NewWithPaths(group, paths)
	}
}
