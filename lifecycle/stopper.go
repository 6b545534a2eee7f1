// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// strayGrace is the grace period of what starts after its pod has terminated.
const strayGrace = time.Second

// podStopper stops the containers and sandboxes of a pod, and confirms the stop with a newer runtime status.
type podStopper struct {
	term     *termination.Terminator
	pleg     *pleg.PLEG
	messages *messages
	batches  batch.Calls
	recorder eventRecorder
	clock    clock.WithTicker
}

// stopRuntimePod stops all containers of an orphaned pod, using only what the runtime reports about it.
func (s *podStopper) stopRuntimePod(ctx context.Context, p *podworker.RuntimePod, grace podworker.Grace) error {
	rs, err := s.observe(ctx, p.UID)
	if err != nil {
		return err
	}
	_, err = s.stop(ctx, termination.Request{Status: rs, Grace: grace.Period, Deadline: grace.Deadline})
	return err
}

// stopStray stops, by the deadline, what has started after its pod had terminated.
func (s *podStopper) stopStray(ctx context.Context, p *podworker.RuntimePod, deadline time.Time) error {
	return s.stopRuntimePod(ctx, p, podworker.Grace{Deadline: deadline})
}

// stop terminates the pod and returns a runtime status that shows it stopped. The sandbox stop, the inspection and the reads of the
// termination messages share one round trip.
func (s *podStopper) stop(ctx context.Context, req termination.Request) (*cri.PodStatus, error) {
	if err := s.term.StopContainers(ctx, req); err != nil {
		return nil, s.stopFailed(ctx, req, err)
	}
	var reading sync.WaitGroup
	defer reading.Wait()
	var texts map[string]string
	if req.Pod != nil {
		reading.Go(func() { texts = s.messages.readStopped(ctx, req.Status) })
	}
	inspection, err := s.stopSandboxes(ctx, req.Status)
	if err != nil {
		return nil, s.stopFailed(ctx, req, err)
	}
	after, err := s.observeStopped(ctx, req.Status.UID, inspection)
	if err != nil {
		return nil, err
	}
	reading.Wait()
	s.messages.putAll(req.Status.UID, texts)
	return after, nil
}

// stopSandboxes returns the inspection that followed the last stop, or nil.
func (s *podStopper) stopSandboxes(ctx context.Context, rs *cri.PodStatus) (inspection *batch.Inspection, err error) {
	err = termination.StopSandboxes(rs, func(id string) (err error) {
		inspection, err = s.batches.StopSandboxAndInspect(ctx, rs.UID, id)
		return err
	})
	return inspection, err
}

func (s *podStopper) stopFailed(ctx context.Context, req termination.Request, err error) error {
	if req.Pod != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		s.recorder.warn(req.Pod, "FailedKillPod", fmt.Sprintf("error killing pod: %v", err))
	}
	return err
}

// observe requests a relist of the pod and returns a runtime status that is newer than the call.
func (s *podStopper) observe(ctx context.Context, uid types.UID) (*cri.PodStatus, error) {
	begin := s.clock.Now() // taken before the request, so that the requested relist counts as newer
	s.pleg.RequestRelist(uid)
	return s.pleg.GetNewerThan(ctx, uid, begin)
}

// observeStopped returns the pod's status from the inspection that followed its stop, or else from a relist. It returns an error
// if any container may still be running.
func (s *podStopper) observeStopped(ctx context.Context, uid types.UID, inspection *batch.Inspection) (after *cri.PodStatus, err error) {
	s.pleg.MarkStopped(uid)
	if after = s.pleg.Offer(ctx, inspection); after == nil {
		if after, err = s.observe(ctx, uid); err != nil {
			return nil, err
		}
	}
	for _, cs := range slices.Concat(after.Containers, after.ExitHooks) {
		if cs.MayRun() {
			return nil, fmt.Errorf("container %q of pod %s is %s after it was stopped", cs.Name, uid, cs.State)
		}
	}
	return after, nil
}
