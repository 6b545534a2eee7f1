// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/cri"
)

const (
	// startPatience is how long the end of a pod waits for a start that may be under way. CRI shows such a container as created, just as one
	// whose start never reached the host: so this is also what the deletion of that one is late by.
	startPatience = 10 * time.Second
	// startPeriod is how often it is looked meanwhile.
	startPeriod = 200 * time.Millisecond
)

// startingContainers are those whose start may be under way. It was given up with the link or with an earlier process, but the host finishes
// what it has begun.
func startingContainers(req Request) []*cri.ContainerStatus {
	sandbox := req.Status.ReadySandbox()
	if sandbox == nil {
		return nil
	}
	var out []*cri.ContainerStatus
	for i := range req.Status.Containers {
		if cs := &req.Status.Containers[i]; cs.State == cri.ContainerCreated && cs.SandboxID == sandbox.ID && cs.ID != req.Unstarted {
			out = append(out, cs)
		}
	}
	return out
}

// awaitStart returns the container as it is when it is no longer only created, or when that has been waited for long enough.
func (t *Terminator) awaitStart(ctx context.Context, v victim, deadline time.Time) (*cri.ContainerStatus, error) {
	cs := *v.container
	until := earlier(deadline, t.memory.begunAt(v.uid, cs.ID).Add(startPatience))
	for {
		err := t.refresh(ctx, &cs)
		left := until.Sub(t.clock.Now())
		if err != nil || cs.State != cri.ContainerCreated || left <= 0 {
			return &cs, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-t.clock.After(min(left, startPeriod)):
		}
	}
}

// startedLate returns the containers that had yet to start, as they are now, if one of them runs, and nil if none does. It finds the starts that took
// longer than they were waited for, and ended while other containers were stopped.
func (t *Terminator) startedLate(ctx context.Context, status *cri.PodStatus) (*cri.PodStatus, error) {
	now, started := *status, false
	now.Containers, now.ExitHooks = nil, nil
	for _, cs := range status.Containers {
		if cs.State != cri.ContainerCreated {
			continue
		}
		if err := t.refresh(ctx, &cs); err != nil {
			return nil, err
		}
		started = started || cs.MayRun()
		now.Containers = append(now.Containers, cs)
	}
	if !started {
		return nil, nil
	}
	return &now, nil
}

// refresh gives a container that was only created the state that it has now. One that is gone has ended.
func (t *Terminator) refresh(ctx context.Context, cs *cri.ContainerStatus) error {
	switch seen, err := t.runtime.ContainerStatus(ctx, cs.ID); {
	case errdefs.IsNotFound(err):
		cs.State = cri.ContainerExited
	case err != nil:
		return fmt.Errorf("looking whether container %q was started meanwhile: %w", cs.Name, err)
	default:
		cs.State = cri.StateOf(seen.GetState())
	}
	return nil
}
