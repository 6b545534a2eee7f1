// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package evict

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Reason is the kubelet's status and event reason for an evicted pod.
const Reason = "Evicted"

// The kubelet's values for the eviction_signal metric label.
const (
	signalEmptyDir  = "emptydirfs.limit"
	signalPod       = "ephemeralpodfs.limit"
	signalContainer = "ephemeralcontainerfs.limit"
)

// Verdict is the cause of an eviction: the eviction signal and the kubelet's message.
type Verdict struct {
	Signal, Message string
}

// Limits describes which storage limits a pod has, and therefore what must be measured.
type Limits struct {
	// EmptyDirs is true if a disk-backed emptyDir has a sizeLimit. Storage is true if a container has an ephemeral-storage limit.
	EmptyDirs, Storage bool
}

// limitsOf returns the pod's limits. Critical pods are never evicted, so they have none.
func limitsOf(pod *v1.Pod) Limits {
	if cri.Critical(pod) {
		return Limits{}
	}
	var out Limits
	for i := range pod.Spec.Volumes {
		out.EmptyDirs = out.EmptyDirs || limited(&pod.Spec.Volumes[i])
	}
	for _, c := range podrules.Containers(pod) {
		out.Storage = out.Storage || !c.Resources.Limits.StorageEphemeral().IsZero()
	}
	return out
}

// limited reports whether a volume is a disk-backed emptyDir with a sizeLimit. The kernel enforces the size of a tmpfs.
func limited(v *v1.Volume) bool {
	return v.EmptyDir != nil && v.EmptyDir.Medium == v1.StorageMediumDefault && v.EmptyDir.SizeLimit != nil && v.EmptyDir.SizeLimit.Sign() > 0
}

// exceededLimit returns the first limit that the pod's usage exceeds. ok is false if the pod is within all limits.
func exceededLimit(pod *v1.Pod, usage *host.PodUsage) (verdict Verdict, ok bool) {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if limited(v) && v.EmptyDir.SizeLimit.CmpInt64(usage.Volumes[v.Name]) < 0 {
			return Verdict{signalEmptyDir, fmt.Sprintf("Usage of EmptyDir volume %q exceeds the limit %q. ", v.Name, v.EmptyDir.SizeLimit.String())}, true
		}
	}
	limits := resourcehelper.PodLimits(pod, resourcehelper.PodResourcesOptions{})
	if limit, found := limits[v1.ResourceEphemeralStorage]; found && limit.CmpInt64(podUsage(usage)) < 0 {
		return Verdict{signalPod, fmt.Sprintf("Pod ephemeral local storage usage exceeds the total limit of containers %s. ", limit.String())}, true
	}
	for kind, c := range podrules.Containers(pod) {
		limit := c.Resources.Limits.StorageEphemeral()
		if kind != podrules.RegularContainer && kind != podrules.Sidecar || limit.IsZero() {
			continue
		}
		if limit.CmpInt64(containerUsage(usage.Containers[c.Name])) < 0 {
			return Verdict{signalContainer, fmt.Sprintf("Container %s exceeded its local ephemeral storage limit %q. ", c.Name, limit.String())}, true
		}
	}
	return Verdict{}, false
}

func podUsage(usage *host.PodUsage) int64 {
	sum := usage.Other
	for _, bytes := range usage.Volumes {
		sum += bytes
	}
	for _, c := range usage.Containers {
		sum += c.Logs + c.Layer
	}
	return sum
}

// containerUsage returns the bytes that count against a container's limit. A writable layer on a separate image filesystem does not.
func containerUsage(c host.ContainerUsage) int64 {
	if c.Elsewhere {
		return c.Logs
	}
	return c.Logs + c.Layer
}
