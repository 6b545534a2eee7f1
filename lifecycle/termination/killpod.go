// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Request specifies a pod to stop and its grace period.
type Request struct {
	// Pod is nil for an orphaned pod, which only the runtime knows. Its hooks and grace period come from container annotations.
	Pod *v1.Pod
	// Status is a fresh runtime status of the pod. Containers that it shows as exited get no hook and no signal.
	Status *cri.PodStatus
	// Grace is the time for a container's hook and stop signal together, from the first call that reaches the host. An outage does not
	// shorten it. If a later call passes a shorter period, that counts from then. A container always gets two seconds between signal and
	// kill. If Grace and Deadline are zero, the pod's own grace period applies.
	Grace time.Duration
	// Deadline, unless it is zero, ends the grace period even if an outage has taken part of it. It is on the Terminator's clock.
	Deadline time.Time
	// Unstarted is the ID of a created container that is known never to have been started, or "". KillPod waits for any other
	// container in the created state, because its start may be in flight.
	Unstarted string
	// Notice may be nil.
	Notice Notice
}

// period returns the grace period of the request, whose Pod must be set.
func (r *Request) period() time.Duration {
	switch {
	case r.Grace > 0:
		return r.Grace
	case r.Deadline.IsZero():
		return podGrace(r.Pod)
	}
	return unlimited
}

// prepareID is the key for the budget of Prepare. No container has this ID.
const prepareID = ""

// Prepare runs a step that precedes KillPod and shares its grace period, and returns req with the part that is left. Like KillPod, it is
// retried after an error. req.Pod must be set.
func (t *Terminator) Prepare(ctx context.Context, req Request, step func(deadline time.Time) error) (Request, error) {
	b := t.begin(req.Pod.UID, prepareID, req.period(), req.Deadline)
	err := t.spend(ctx, b, func() error { return step(b.deadline(t.opts.Clock.Now())) })
	now := t.opts.Clock.Now()
	req.Grace = max(b.deadline(now).Sub(now), podrules.MinHook)
	return req, err
}

// KillPod stops all containers of the pod, sidecars last, and then its sandboxes. It returns nil once nothing of the pod runs.
// After an error the caller retries with a fresh runtime status; completed steps are not repeated. If ctx is canceled, as the pod
// worker does when the grace period is shortened, KillPod returns early and the next call continues with the new one.
func (t *Terminator) KillPod(ctx context.Context, req Request) error {
	if err := t.StopContainers(ctx, req); err != nil {
		return err
	}
	return StopSandboxes(req.Status, func(id string) error { return t.opts.Runtime.StopSandbox(ctx, id) })
}

// StopContainers is the first half of KillPod.
func (t *Terminator) StopContainers(ctx context.Context, req Request) error {
	if req.Pod == nil {
		pod, err := cri.RestorePod(req.Status)
		if err != nil {
			t.opts.Logger.Warn("Failed to fully restore the spec of an orphaned pod",
				"pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
		}
		req.Pod = pod
	}
	for stopping := req; stopping.Status != nil; {
		err := t.stopInParallel(ctx, stopping)
		if err == nil {
			stopping.Status, err = t.startedLate(ctx, stopping.Status)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// StopSandboxes is the second half of KillPod. It comes last, because hooks and terminating containers still use the pod network.
func StopSandboxes(status *cri.PodStatus, stop func(id string) error) error {
	var errs []error
	for i := range status.Sandboxes {
		id := status.Sandboxes[i].ID
		if err := stop(id); err != nil {
			errs = append(errs, fmt.Errorf("stopping sandbox %q: %w", id, err))
		}
	}
	return errors.Join(errs...)
}

// stopInParallel stops all containers of the pod in parallel and joins their errors.
func (t *Terminator) stopInParallel(ctx context.Context, req Request) error {
	alive := append(aliveContainers(req.Status), startingContainers(req)...)
	results := make([]*stopResult, len(alive))
	for i, cs := range alive {
		results[i] = newStopResult(cs.Name, t.begin(req.Pod.UID, cs.ID, req.period(), req.Deadline))
	}
	before := predecessors(req.Pod, alive)
	r := newRound(len(alive))
	errs := make([]error, len(alive))
	var wg sync.WaitGroup
	for i, cs := range alive {
		v := newTarget(req.Pod, cs, "Stopping container "+cs.Name, t.opts.PodIP(req.Pod, req.Status))
		v.notice, v.round, v.budget = req.Notice, r, results[i].budget
		if req.period() == 0 {
			v.preStop = nil
		}
		for _, j := range before[i] {
			v.after = append(v.after, results[j])
		}
		wg.Go(func() {
			errs[i] = t.stopInRound(ctx, v)
			results[i].set(errs[i])
		})
	}
	wg.Wait()
	err := errors.Join(errs...)
	if ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		// The host was reachable while the other containers stopped, so a late retry must not refund that time.
		now := t.opts.Clock.Now()
		for i, result := range results {
			if errs[i] != nil {
				result.budget.suspend(now, now, errorRetryDelay)
			}
		}
	}
	return err
}

// aliveContainers returns the containers that are running or in the unknown state, including exit hook containers.
func aliveContainers(status *cri.PodStatus) []*cri.ContainerStatus {
	var out []*cri.ContainerStatus
	for _, containers := range [][]cri.ContainerStatus{status.Containers, status.ExitHooks} {
		for i := range containers {
			if cs := &containers[i]; cs.MayRun() {
				out = append(out, cs)
			}
		}
	}
	return out
}
