// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

func fsGroup(pod *v1.Pod) *int64 {
	return ptr.Deref(pod.Spec.SecurityContext, v1.PodSecurityContext{}).FSGroup
}

// soleUser returns the runAsUser shared by all of the pod's containers, or nil if they differ or any leaves it unset. Ephemeral
// containers are ignored, so that adding one cannot change file ownership for the others.
func soleUser(pod *v1.Pod) *int64 {
	var sole *int64
	podUser := ptr.Deref(pod.Spec.SecurityContext, v1.PodSecurityContext{}).RunAsUser
	for kind, c := range podrules.Containers(pod) {
		if kind == podrules.EphemeralContainer {
			continue
		}
		user := cmp.Or(ptr.Deref(c.SecurityContext, v1.SecurityContext{}).RunAsUser, podUser)
		if user == nil || sole != nil && *sole != *user {
			return nil
		}
		sole = user
	}
	return sole
}

// memorySize returns the size in bytes of a memory-backed volume: the smallest of node allocatable memory, the pod's memory
// limit and the volume's sizeLimit. If none is known it returns zero, which selects the kernel's default.
func memorySize(pod *v1.Pod, own *resource.Quantity, allocatable v1.ResourceList) int64 {
	size := allocatable.Memory().Value()
	for _, limit := range []int64{podMemoryLimit(pod), quantity(own)} {
		if limit > 0 && (size == 0 || limit < size) {
			size = limit
		}
	}
	return size
}

func quantity(q *resource.Quantity) int64 {
	if q == nil {
		return 0
	}
	return q.Value()
}

// podMemoryLimit returns the memory limit of the pod's cgroup, or zero if it is unlimited.
func podMemoryLimit(pod *v1.Pod) int64 {
	if !podrules.Limited(pod, v1.ResourceMemory) {
		return 0
	}
	limits := resourcehelper.PodLimits(pod, resourcehelper.PodResourcesOptions{})
	return limits.Memory().Value()
}

// digest is the hash of a file set, used to skip unchanged writes.
type digest [sha256.Size]byte

// digestOf hashes every field that affects how the host updates an existing file set.
func digestOf(set host.FileSet) digest {
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %v %q\n", set.Kind, idOrUnset(set.FSGroup), set.MountPoints)
	for _, f := range set.Files {
		fmt.Fprintf(sum, "%q %o %v %d\n", f.Path, f.Mode, idOrUnset(f.User), len(f.Data))
		sum.Write(f.Data)
	}
	return digest(sum.Sum(nil))
}

// idOrUnset returns a UID or GID, or -1 for nil.
func idOrUnset(id *int64) int64 { return ptr.Deref(id, -1) }
