// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// PodCgroup is the desired state of a pod's cgroup.
type PodCgroup struct {
	UID       types.UID
	Class     v1.PodQOSClass
	Resources CgroupResources
}

// CgroupResources are the CPU weight and the limits of a cgroup.
type CgroupResources struct {
	// CPUShares is the weight relative to sibling cgroups, in cgroup v1 shares (1024 per CPU).
	CPUShares int64
	// CPUQuota is the CFS quota in microseconds per cri.CPUPeriodMicros. Zero means unlimited.
	CPUQuota int64
	// MemoryBytes is the memory limit. Zero means unlimited.
	MemoryBytes int64
	// HugePages are the hugetlb limits, ordered by page size. Unlisted sizes get a limit of zero if the host can enforce it.
	HugePages []HugePageLimit
	// PIDs limits the number of processes and threads. Zero means unlimited.
	PIDs int64
}

// HugePageLimit is the hugetlb limit for one page size.
type HugePageLimit struct {
	PageBytes int64
	Bytes     int64
}

// Equal reports whether r and other have the same weight and limits.
func (r CgroupResources) Equal(other CgroupResources) bool {
	return r.CPUShares == other.CPUShares && r.CPUQuota == other.CPUQuota && r.MemoryBytes == other.MemoryBytes &&
		r.PIDs == other.PIDs && slices.Equal(r.HugePages, other.HugePages)
}

// PodCgroups manages pod and QoS cgroups. PodDirs.RemovePod removes a pod's cgroup. Both methods are idempotent. NotImplemented means
// that the host cannot manage cgroups, and the runtime then creates its own.
type PodCgroups interface {
	// EnsurePodCgroup creates the pod's cgroup under its QoS cgroup, applies the resources, and returns the sandbox's cgroup parent.
	EnsurePodCgroup(ctx context.Context, pod PodCgroup) (parent string, err error)
	// SetCgroupTiers sets the CPU shares of the Burstable QoS cgroup. The BestEffort QoS cgroup gets the minimum.
	SetCgroupTiers(ctx context.Context, burstableShares int64) error
}
