// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"sync"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// prepare sets up volumes. It runs before the kills, so that a container is not stopped while its replacement cannot start.
func (p *pass) prepare(ctx context.Context) error {
	timed, cancel := context.WithTimeout(ctx, volume.Timeout)
	defer cancel()
	// Refresh before the first container starts too: it may have waited a long time for an image or a Secret.
	if !p.actions.CreateSandbox {
		p.refresh(timed)
	}
	if !p.actions.starts() {
		return nil
	}
	if p.facts = p.opts.Facts(); p.facts == nil {
		return errNoFacts
	}
	var cgroup sync.WaitGroup
	var cgroupErr error
	if p.actions.CreateSandbox && len(p.status.Sandboxes)+len(p.status.Containers) == 0 { // nothing has to leave the cgroup first
		p.cgroupReady = true
		cgroup.Go(func() { cgroupErr = p.cgroup.widen(ctx) })
	}
	err := p.opts.Volumes.Prepare(timed, p.pod, p.actions.CreateSandbox)
	cgroup.Wait()
	if err == nil {
		return cgroupErr
	}
	p.reportMountErrors(ctx, err)
	return fmt.Errorf("preparing volumes: %w", err)
}

// refresh updates the contents of the pod's volumes. After a failure, containers keep running with the old contents.
func (p *pass) refresh(ctx context.Context) {
	err := p.opts.Volumes.Refresh(ctx, p.pod)
	if err == nil {
		return
	}
	p.reportMountErrors(ctx, err)
	p.result.add(fmt.Errorf("refreshing volumes: %w", err))
}

// reportMountErrors records a warning event for each volume that failed.
func (p *pass) reportMountErrors(ctx context.Context, err error) {
	if unreportable(ctx, err) {
		return
	}
	var unmounted *volume.UnmountedError
	if !errors.As(err, &unmounted) {
		p.event(v1.EventTypeWarning, volume.ReasonMount, fmt.Sprintf("Unable to attach or mount volumes: %v", err))
		return
	}
	for _, cause := range unmounted.Causes {
		p.event(v1.EventTypeWarning, cause.Reason(), cause.Error())
	}
}
