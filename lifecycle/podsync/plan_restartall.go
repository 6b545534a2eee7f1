// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"slices"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// restartAll plans the removal of all init and regular containers; ephemeral containers stay. Containers that triggered the
// RestartAllContainers rule go last, their newest instances at the very end, so the next sync resumes an interrupted removal.
func (p *plan) restartAll() {
	type rank struct {
		order    int
		instance *cri.ContainerStatus
	}
	var all []rank
	for i := range p.Status.Containers {
		instance := &p.Status.Containers[i]
		if order, ok := p.removalOrder(instance); ok {
			all = append(all, rank{order, instance})
		}
	}
	// The runtime status lists instances newest first; remove the oldest first.
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b rank) int { return a.order - b.order })
	for _, r := range all {
		if r.instance.MayRun() {
			p.kill(r.instance, KillRestartAll, "killing")
		}
		p.actions.ToRemove = append(p.actions.ToRemove, r.instance)
	}
}

// removalOrder returns the instance's sort key for removal. ok is false if the instance is not removed.
func (p *plan) removalOrder(instance *cri.ContainerStatus) (order int, ok bool) {
	const newestSource = 4
	c, kind := podrules.Find(p.Pod, instance.Name)
	switch kind {
	case podrules.NoContainer, podrules.EphemeralContainer:
		return 0, false
	case podrules.InitContainer, podrules.Sidecar:
		order = 1
	}
	if podrules.IsRestartAllSource(p.Status, c) {
		order += 2
		if instance == p.Status.Newest(c.Name) {
			order += newestSource
		}
	}
	return order, true
}
