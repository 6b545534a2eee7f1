// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Cgroups creates and updates pod cgroups. EnsurePodCgroup is idempotent. NotImplemented means that the host does not manage
// pod cgroups, and the runtime creates its own.
type Cgroups interface {
	EnsurePodCgroup(ctx context.Context, pod host.PodCgroup) (parent string, err error)
}

// cgroupCache holds the cgroup settings that this process applied. A missing entry only causes them to be applied again.
type cgroupCache struct {
	pods podmap.Map[appliedCgroup]
	// sandboxes holds the resources last sent to the runtime for each pod's sandbox.
	sandboxes podmap.Map[sandboxUpdate]
}

func (m *cgroupCache) forget(uid types.UID) {
	m.pods.Forget(uid)
	m.sandboxes.Forget(uid)
}

type appliedCgroup struct {
	resources host.CgroupResources
	parent    string
}

// cgroupFor returns the desired pod cgroup. CPU shares follow from the pod's total requests, and huge page limits from its total
// limits. CPU and memory are limited only if the pod has a pod-level limit or every container has a limit.
func cgroupFor(pod *v1.Pod, maxPIDs int64) host.PodCgroup {
	out := host.PodCgroup{
		UID:       pod.UID,
		Class:     podrules.QOSClass(pod),
		Resources: host.CgroupResources{CPUShares: cri.MinCPUShares, PIDs: maxPIDs},
	}
	requests := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	limits := resourcehelper.PodLimits(pod, resourcehelper.PodResourcesOptions{})
	for _, a := range cri.HugePages(limits) {
		out.Resources.HugePages = append(out.Resources.HugePages, host.HugePageLimit{PageBytes: a.Size, Bytes: a.Bytes})
	}
	if out.Class == v1.PodQOSBestEffort {
		return out
	}
	out.Resources.CPUShares = cri.CPUShares(requests.Cpu().MilliValue())
	if podrules.Limited(pod, v1.ResourceCPU) {
		out.Resources.CPUQuota = cri.CPUQuota(limits.Cpu().MilliValue())
	}
	if podrules.Limited(pod, v1.ResourceMemory) {
		out.Resources.MemoryBytes = limits.Memory().Value()
	}
	return out
}

// widest returns limits that accommodate both a and b. Huge pages are not resizable and come from b.
func widest(a, b host.CgroupResources) host.CgroupResources {
	return host.CgroupResources{
		CPUShares: max(a.CPUShares, b.CPUShares), CPUQuota: wider(a.CPUQuota, b.CPUQuota), MemoryBytes: wider(a.MemoryBytes, b.MemoryBytes),
		HugePages: b.HugePages, PIDs: wider(a.PIDs, b.PIDs),
	}
}

// wider returns the higher of two limits, where zero means unlimited.
func wider(a, b int64) int64 {
	if a == 0 || b == 0 {
		return 0
	}
	return max(a, b)
}

// inEffect returns a copy of the pod with the limits from its status, which differ from the allocated ones during a resize.
func inEffect(pod *v1.Pod) *v1.Pod {
	out := pod.DeepCopy()
	if reported := pod.Status.Resources; reported != nil && out.Spec.Resources != nil {
		out.Spec.Resources.Limits = reported.Limits
	}
	for _, c := range podrules.Containers(out) {
		if reported := podrules.Published(pod, c.Name); reported != nil && reported.Resources != nil {
			c.Resources.Limits = reported.Resources.Limits
		}
	}
	return out
}

// cgroupSync applies the pod cgroup and the sandbox's resources during one sync, and resizes the containers within them.
type cgroupSync struct {
	*scope
	cache *cgroupCache
	// desired is the desired pod cgroup. parent is its name, or "" if Tombolo does not manage the pod's cgroup.
	desired host.PodCgroup
	parent  string
}

// widen creates or updates the pod cgroup so that it fits both the current and the desired container resources. With a
// new sandbox the cgroup is empty, so it gets the desired resources directly.
func (g *cgroupSync) widen(ctx context.Context) error {
	if g.opts.Cgroups == nil {
		return nil
	}
	want := g.desired
	applied, known := g.cache.pods.Get(g.pod.UID)
	switch {
	case g.actions.CreateSandbox:
	case known && applied.resources.Equal(want.Resources):
		g.parent = applied.parent
		return nil
	case known:
		want.Resources = widest(applied.resources, want.Resources)
	default: // a previous node process created the cgroup
		want.Resources = widest(cgroupFor(inEffect(g.pod), g.opts.Settings.MaxPIDs).Resources, want.Resources)
	}
	return g.set(ctx, want)
}

// settle sets the pod cgroup to the desired resources once the containers have been resized.
func (g *cgroupSync) settle(ctx context.Context) error {
	if g.opts.Cgroups == nil {
		return nil
	}
	if applied, known := g.cache.pods.Get(g.pod.UID); !known || applied.resources.Equal(g.desired.Resources) {
		return nil
	}
	return g.set(ctx, g.desired)
}

func (g *cgroupSync) set(ctx context.Context, want host.PodCgroup) error {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	parent, err := g.opts.Cgroups.EnsurePodCgroup(timed, want)
	switch {
	case errdefs.IsNotImplemented(err):
		return nil
	case err != nil:
		if !unreportable(ctx, err) {
			g.event(v1.EventTypeWarning, "FailedCreatePodContainer", fmt.Sprintf("unable to ensure pod container exists: %v", err))
		}
		return fmt.Errorf("ensuring the pod cgroup: %w", err)
	}
	g.parent = parent
	g.cache.pods.Set(g.pod.UID, appliedCgroup{want.Resources, parent})
	return nil
}

// unmanagedSlice is the parent of containers without a pod cgroup under the systemd driver. systemd creates it on demand.
const unmanagedSlice = "tombolo-kubepods.slice"

// sandboxCgroupParent returns the cgroup parent for the sandbox config. With the systemd driver it is never empty: containerd
// would then choose a cgroupfs path, which runc rejects.
func sandboxCgroupParent(podCgroup string, facts *host.Facts) string {
	if podCgroup == "" && facts.CgroupDriver == "systemd" {
		return unmanagedSlice
	}
	return podCgroup
}
