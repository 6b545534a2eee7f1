// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"slices"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
)

// resize actuates the allocated resources of containers that keep running. A failure does not block container starts.
func (p *pass) resize(ctx context.Context) error {
	a := &p.actions
	if p.opts.Resizer == nil || p.pod.DeletionTimestamp != nil || a.KillPod || a.CreateSandbox || len(a.ToRemove) > 0 {
		return nil
	}
	acted, err := p.resizePod(ctx)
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
func (p *pass) resizePod(ctx context.Context) (acted bool, err error) {
	before, known := p.lastSandboxResources()
	if err := p.widenSandbox(ctx); err != nil {
		return false, p.reportResizeError(ctx, err)
	}
	if err := p.widenCgroup(ctx); err != nil {
		return false, p.rollBack(ctx, before, known, err)
	}
	if acted, err = p.opts.Resizer.Apply(ctx, p.pod, p.without(p.actions.ToKill)); err != nil {
		return acted, err
	}
	before, known = p.lastSandboxResources()
	if err := p.updateSandbox(ctx, p.cgroup.Resources); err != nil {
		return acted, p.reportResizeError(ctx, err)
	}
	if err := p.settleCgroup(ctx); err != nil {
		return acted, p.rollBack(ctx, before, known, err)
	}
	return acted, nil
}

// reportResizeError reports to the user that the runtime rejected a resize, and returns err.
func (p *pass) reportResizeError(ctx context.Context, err error) error {
	if !unreportable(ctx, err) {
		p.opts.Resizer.Failed(p.pod, err)
	}
	return err
}

// rollBack restores the sandbox's previous resources in the runtime. It returns err joined with any rollback error.
func (p *pass) rollBack(ctx context.Context, before host.CgroupResources, known bool, err error) error {
	if !known {
		return err
	}
	return errors.Join(err, p.updateSandbox(ctx, before))
}

// without returns the runtime status without the containers that this sync killed.
func (p *pass) without(killed []ContainerKill) *cri.PodStatus {
	if len(killed) == 0 {
		return p.status
	}
	left := *p.status
	left.Containers = slices.DeleteFunc(slices.Clone(left.Containers), func(c cri.ContainerStatus) bool {
		return slices.ContainsFunc(killed, func(k ContainerKill) bool { return k.Container.ID == c.ID })
	})
	return &left
}
