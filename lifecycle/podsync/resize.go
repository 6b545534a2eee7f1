// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
)

// resize actuates the allocated resources of containers that keep running. A failure does not block container starts.
func (p *pass) resize(ctx context.Context) error {
	a := &p.actions
	if p.pod.DeletionTimestamp != nil || a.KillPod || a.CreateSandbox || len(a.ToRemove) > 0 {
		return nil
	}
	acted, err := p.cgroup.resizePod(ctx)
	p.result.Acted = p.result.Acted || acted
	p.result.Resized = acted
	if err == nil {
		p.result.Resized = p.opts.Resizer.Settled(p.pod) || acted
	}
	p.result.add(err)
	return nil
}

// resizePod resizes the pod cgroup and its containers. The cgroup grows before the containers and shrinks after them. Each cgroup
// change is first sent to the runtime (UpdateSandboxResources), and is rolled back there if it fails.
func (g *cgroupSync) resizePod(ctx context.Context) (acted bool, err error) {
	before, known := g.lastSandboxResources()
	if err := g.widenSandbox(ctx); err != nil {
		return false, g.reportResizeError(ctx, err)
	}
	if err := g.widen(ctx); err != nil {
		return false, g.rollBack(ctx, before, known, err)
	}
	if acted, err = g.opts.Resizer.Apply(ctx, g.pod, without(g.status, g.actions.ToKill)); err != nil {
		return acted, err
	}
	before, known = g.lastSandboxResources()
	if err := g.updateSandbox(ctx, g.desired.Resources); err != nil {
		return acted, g.reportResizeError(ctx, err)
	}
	if err := g.settle(ctx); err != nil {
		return acted, g.rollBack(ctx, before, known, err)
	}
	return acted, nil
}

// reportResizeError reports to the user that the runtime rejected a resize, and returns err.
func (g *cgroupSync) reportResizeError(ctx context.Context, err error) error {
	if !unreportable(ctx, err) {
		g.opts.Resizer.Failed(g.pod, err)
	}
	return err
}

// rollBack restores the sandbox's previous resources in the runtime. It returns err joined with any rollback error.
func (g *cgroupSync) rollBack(ctx context.Context, before host.CgroupResources, known bool, err error) error {
	if !known {
		return err
	}
	return errors.Join(err, g.updateSandbox(ctx, before))
}

// without returns the runtime status without the containers that this sync killed.
func without(status *cri.PodStatus, killed []ContainerKill) *cri.PodStatus {
	if len(killed) == 0 {
		return status
	}
	left := *status
	left.Containers = slices.DeleteFunc(slices.Clone(left.Containers), func(c cri.ContainerStatus) bool {
		return slices.ContainsFunc(killed, func(k ContainerKill) bool { return k.Container.ID == c.ID })
	})
	return &left
}
