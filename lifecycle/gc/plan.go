// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package gc

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// plan lists the objects to remove for one pod, in removal order.
type plan struct {
	uid        types.UID
	containers []deadContainer
	sandboxes  []deadSandbox
	deleted    bool // the pod is deleted: remove its directory and logs too, once the runtime has nothing left
	reclaim    bool // the pod exists, but all its dead containers are removed to free disk space
	remains    bool // the runtime has objects of the pod that this plan keeps
}

type deadContainer struct {
	id string
	// unknown is set for CONTAINER_UNKNOWN. Such a container may be running, so it is stopped first.
	unknown bool
}

type deadSandbox struct {
	id string
	// containers must be removed before the sandbox.
	containers []string
}

// planAll returns a plan for every pod in the lists. Objects without a pod UID are ignored.
func (c *Collector) planAll(sandboxes []*runtimeapi.PodSandbox, containers []*runtimeapi.Container) map[types.UID]*plan {
	sandboxesOf := map[types.UID][]*runtimeapi.PodSandbox{}
	for _, s := range sandboxes {
		uid := types.UID(s.GetMetadata().GetUid())
		sandboxesOf[uid] = append(sandboxesOf[uid], s)
	}
	containersOf := map[types.UID][]*runtimeapi.Container{}
	for _, container := range containers {
		uid := types.UID(container.GetLabels()[cri.LabelPodUID])
		containersOf[uid] = append(containersOf[uid], container)
	}
	plans := map[types.UID]*plan{}
	for uid := range sets.KeySet(sandboxesOf).Union(sets.KeySet(containersOf)) {
		plans[uid] = c.planPod(uid, sandboxesOf[uid], containersOf[uid])
	}
	delete(plans, "")
	return plans
}

func (c *Collector) planPod(uid types.UID, sandboxes []*runtimeapi.PodSandbox, containers []*runtimeapi.Container) *plan {
	removable, known := c.opts.Pods(uid)
	p := &plan{uid: uid, deleted: removable, reclaim: c.opts.Reclaimable != nil && c.opts.Reclaimable(uid)}
	if !removable && !known {
		p.remains = true
		return p
	}
	p.planContainers(containers)
	p.planSandboxes(sandboxes, containers)
	if p.deleted {
		p.leaveToSandboxes()
	}
	return p
}

// leaveToSandboxes drops the containers that RemoveSandbox removes anyway, which saves one call each. Containers in an unknown state
// may be running, so they are still stopped and removed first.
func (p *plan) leaveToSandboxes() {
	lost, left := map[string]bool{}, map[string]bool{}
	for _, c := range p.containers {
		lost[c.id] = c.unknown
	}
	for i := range p.sandboxes {
		s := &p.sandboxes[i]
		s.containers = slices.DeleteFunc(s.containers, func(id string) bool {
			left[id] = !lost[id]
			return left[id]
		})
	}
	p.containers = slices.DeleteFunc(p.containers, func(c deadContainer) bool { return left[c.id] })
}

// planContainers selects all containers that are not running. Unless the pod is deleted or being reclaimed, it keeps the newest
// instance of each name that has run, and a newer one that is created but not started.
func (p *plan) planContainers(containers []*runtimeapi.Container) {
	containers = newestFirst(containers, func(c *runtimeapi.Container) uint32 { return c.GetMetadata().GetAttempt() })
	seen, kept := map[string]bool{}, map[string]bool{}
	for _, c := range containers {
		name := c.GetMetadata().GetName()
		newest, created := !seen[name], c.GetState() == runtimeapi.ContainerState_CONTAINER_CREATED
		seen[name] = true
		switch {
		case c.GetState() == runtimeapi.ContainerState_CONTAINER_RUNNING:
			p.remains = true
		case !p.deleted && !p.reclaim && created && newest:
			p.remains = true // it may be starting; the previous instance is kept too, for its log
		case !p.deleted && !p.reclaim && !created && !kept[name]:
			kept[name], p.remains = true, true
		default:
			p.containers = append(p.containers, deadContainer{
				id: c.GetId(), unknown: c.GetState() == runtimeapi.ContainerState_CONTAINER_UNKNOWN,
			})
		}
	}
	slices.Reverse(p.containers) // remove the oldest first
}

// planSandboxes selects the sandboxes that are not ready and keep no containers. An existing pod keeps its newest sandbox.
func (p *plan) planSandboxes(sandboxes []*runtimeapi.PodSandbox, containers []*runtimeapi.Container) {
	removed := map[string]bool{}
	for _, c := range p.containers {
		removed[c.id] = true
	}
	inside, occupied := map[string][]string{}, map[string]bool{}
	for _, c := range containers {
		id := c.GetPodSandboxId()
		inside[id] = append(inside[id], c.GetId())
		occupied[id] = occupied[id] || !removed[c.GetId()]
	}
	sandboxes = newestFirst(sandboxes, func(s *runtimeapi.PodSandbox) uint32 { return s.GetMetadata().GetAttempt() })
	for i, s := range sandboxes {
		newest := i == 0 && !p.deleted
		if newest || occupied[s.GetId()] || s.GetState() == runtimeapi.PodSandboxState_SANDBOX_READY {
			p.remains = true
			continue
		}
		p.sandboxes = append(p.sandboxes, deadSandbox{id: s.GetId(), containers: inside[s.GetId()]})
	}
	slices.Reverse(p.sandboxes)
}

type object interface {
	GetId() string
	GetCreatedAt() int64
}

// newestFirst returns a sorted copy of objects. The attempt takes precedence over the creation time, because a container in an
// unknown state has no creation time and the host's clock may have been set back.
func newestFirst[T object](objects []T, attempt func(T) uint32) []T {
	return slices.SortedFunc(slices.Values(objects), func(a, b T) int {
		return cmp.Or(cmp.Compare(attempt(b), attempt(a)), cmp.Compare(b.GetCreatedAt(), a.GetCreatedAt()), cmp.Compare(b.GetId(), a.GetId()))
	})
}
