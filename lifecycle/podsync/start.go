// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// starter creates and starts the containers of one sync, runs their postStart hooks and reports their failures.
type starter struct {
	*scope
	syncer   *Syncer
	config   *configBuilder
	images   *podImages
	prefetch *prefetcher
	ticket   *ticket
	result   *Result

	// sandboxStillReady records that sandboxStopped already timed out during this sync.
	sandboxStillReady bool
	// inspection followed the last action of this sync, or is nil.
	inspection *batch.Inspection
}

// start starts the container and runs its postStart hook, or returns why the container is waiting.
func (s *starter) start(ctx context.Context, c *v1.Container) error {
	newest := s.status.Newest(c.Name)
	ended := newestExited(s.status, c.Name)
	kind := kindOf(s.pod, c.Name)
	if (kind == podrules.InitContainer || kind == podrules.Sidecar) && ended != nil && ended.SandboxID != s.sandboxID {
		ended = nil // a rerun in a new sandbox is not a crash restart
	}
	if newest != nil && newest.State == cri.ContainerCreated && s.syncer.loops.startRequested(s.pod.UID, c.Name, newest.ID) {
		ended = nil // this start already waited out its backoff and was counted
	}
	begun, err := s.startBegun(ctx, c, newest)
	if err != nil {
		return s.failed(ctx, c, reasonConfig, timeoutAsUnavailable(err))
	}
	if adoptable(c, newest, s.sandboxID) {
		if !begun {
			s.syncer.loops.tried(s.pod, c, ended)
			return s.adopt(ctx, c, newest.ID)
		}
		if err := s.awaitBegunStart(ctx, newest.ID); err != nil {
			return err
		}
	}
	if err := s.crashLoop(c, ended); err != nil {
		return err
	}
	if begun {
		s.containerEvent(c, v1.EventTypeWarning, reasonStartInterrupted, messageStartInterrupted)
	}
	s.syncer.metrics.started.WithLabelValues(kind.MetricLabel()).Inc()
	id, err := s.createAndStart(ctx, c, newest)
	if id != "" || !unreportable(ctx, err) {
		s.syncer.loops.tried(s.pod, c, ended)
	}
	if err != nil {
		return err
	}
	return s.postStart(ctx, c, justStarted(c, id, s.sandboxID))
}

// justStarted synthesizes the status of a container that was just started.
func justStarted(c *v1.Container, id, sandboxID string) *cri.ContainerStatus {
	return &cri.ContainerStatus{ID: id, Name: c.Name, SandboxID: sandboxID, State: cri.ContainerRunning, Hash: cri.ContainerHash(c)}
}

// createAndStart pulls the image, then creates and starts the container; a new pod acquires a start slot after the pull. The
// container ID is returned with an error if StartContainer was called and the container was not removed.
func (s *starter) createAndStart(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus) (string, error) {
	s.config.ahead = s.prefetch.await(ctx, c)
	ref, err := s.images.ensure(ctx, c, newest, s.config.ahead.image)
	if err != nil {
		return "", s.imageFailed(ctx, c, err)
	}
	if err := s.images.ensureVolumes(ctx, c); err != nil {
		return "", s.imageFailed(ctx, c, err)
	}
	if err := s.config.prefetchEnv(ctx, c); err != nil {
		return "", s.failed(ctx, c, reasonConfig, err)
	}
	if await := s.opts.AwaitNetwork; await != nil && !s.pod.Spec.HostNetwork {
		if err := await(ctx, s.pod.UID, s.ips); err != nil {
			return "", s.failed(ctx, c, reasonConfig, err)
		}
	}
	if err := s.ticket.acquire(ctx); err != nil {
		return "", err
	}
	defer s.ticket.release()
	created, err := s.create(ctx, c, newest, ref)
	if err != nil {
		return "", err
	}
	id := created.ID
	switch {
	case created.StartCalled:
		s.recordAttempt(c, id)
		err = s.recordResult(c, id, created.Inspection, created.StartErr)
	case ctx.Err() != nil:
		s.syncer.unstarted.Set(s.pod.UID, id)
		return "", ctx.Err()
	default:
		err = s.startCreated(ctx, c, id)
	}
	if err != nil {
		if s.sandboxStopped(ctx, c, err) {
			s.removeUnstarted(ctx, id)
			return "", s.failed(ctx, c, reasonRun, errSandboxStopped)
		}
		return id, s.failed(ctx, c, reasonRun, withoutID(err, id, c.Name))
	}
	return id, nil
}

// adopt starts a container that was created but not started because the node process or the link failed in between, and runs its hook.
// A failed start causes no event: the interrupted start may have completed on the host, which the next relist shows.
func (s *starter) adopt(ctx context.Context, c *v1.Container, id string) error {
	if cri.NeedsHostsFile(s.pod, c, s.ips) { // the write that accompanied the creation may have failed
		if _, err := s.config.writeHostsFile(ctx, c); err != nil {
			return s.failed(ctx, c, reasonConfig, timeoutAsUnavailable(err))
		}
	}
	if err := s.startCreated(ctx, c, id); err != nil {
		return fmt.Errorf("starting previously created container %q: %w", c.Name, err)
	}
	return s.postStart(ctx, c, justStarted(c, id, s.sandboxID))
}

// startCreated starts a container. It ignores cancellation, so that a subsequent termination sees the container running.
func (s *starter) startCreated(ctx context.Context, c *v1.Container, id string) (err error) {
	ctx = context.WithoutCancel(ctx)
	s.recordAttempt(c, id)
	var inspection *batch.Inspection
	if s.isLastAction(c) {
		inspection, err = s.opts.Batches.StartAndInspect(ctx, s.pod.UID, id)
	} else {
		err = s.opts.Runtime.StartContainer(ctx, id)
	}
	return s.recordResult(c, id, inspection, err)
}

// recordAttempt records that StartContainer is called, whatever its result.
func (s *starter) recordAttempt(c *v1.Container, id string) {
	s.result.Acted = true
	s.syncer.unstarted.Forget(s.pod.UID)
	s.syncer.loops.started(s.pod.UID, c.Name, id)
}

// recordResult records the result of StartContainer and the inspection after it, which may be nil. It returns err.
func (s *starter) recordResult(c *v1.Container, id string, inspection *batch.Inspection, err error) error {
	if cri.RuntimeLost(err) {
		s.syncer.startEnds.Set(s.pod.UID, id, s.opts.Clock.Now())
	}
	if err != nil {
		return err
	}
	if s.isLastAction(c) {
		s.inspection = inspection
	}
	s.containerEvent(c, v1.EventTypeNormal, "Started", "Container started")
	s.syncer.reasons.Clear(s.pod.UID, c.Name)
	return nil
}

// isLastAction reports whether no step of this sync follows the start of the container.
func (s *starter) isLastAction(c *v1.Container) bool {
	containers := toStart(s.pod, &s.actions)
	return len(containers) > 0 && c == containers[len(containers)-1] && postStartOf(c) == nil
}

// adoptable reports whether the newest instance was created from the current spec in the current sandbox and only needs a start.
func adoptable(c *v1.Container, newest *cri.ContainerStatus, sandboxID string) bool {
	return newest != nil && newest.State == cri.ContainerCreated && newest.SandboxID == sandboxID && newest.Hash == cri.ContainerHash(c)
}

// crashLoop returns a CrashLoopBackOff error if the container's restart backoff has not elapsed.
func (s *starter) crashLoop(c *v1.Container, ended *cri.ContainerStatus) error {
	until, delay, ok := s.syncer.loops.admit(s.pod, c, ended)
	if ok {
		return nil
	}
	pod := fullName(s.pod)
	s.containerEvent(c, v1.EventTypeWarning, "BackOff", fmt.Sprintf("Back-off restarting failed container %s in pod %s", c.Name, pod))
	return s.setWaiting(c, waiting{
		reason:  reasonCrashLoop,
		message: fmt.Sprintf("back-off %s restarting failed container=%s pod=%s", delay, c.Name, pod),
	}, &retryError{until: until, why: "back-off"})
}

// fullName formats a pod's name as in kubelet messages.
func fullName(pod *v1.Pod) string { return fmt.Sprintf("%s_%s(%s)", pod.Name, pod.Namespace, pod.UID) }
