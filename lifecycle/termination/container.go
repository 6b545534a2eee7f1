// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
)

// target is a container to stop.
type target struct {
	uid       types.UID
	pod       *v1.Pod
	podIP     string
	container *cri.ContainerStatus
	// object is the involved object of events, and message is the message of the Killing event.
	object  *v1.ObjectReference
	message string
	preStop *v1.LifecycleHandler
	notice  Notice
	budget  *budget
	// after lists the containers that must exit before this one gets its stop signal.
	after []*stopResult
	// round is shared by all containers that one KillPod attempt stops.
	round *round
}

func newTarget(pod *v1.Pod, cs *cri.ContainerStatus, message, podIP string) target {
	return target{
		uid: pod.UID, pod: pod, podIP: podIP, container: cs, object: podref.Container(pod, cs.Name), message: message,
		preStop: preStopOf(pod, cs.Name), round: newRound(1),
	}
}

// Notice is called on each attempt to stop a container, after its preStop hook and before the stop signal. The returned function
// receives the result of the stop: nil if the container has exited.
type Notice func(ctx context.Context, container *cri.ContainerStatus) (stopped func(error))

// KillReason is why a container is killed while its pod keeps running.
type KillReason string

// Kill reasons for which the failed probe's terminationGracePeriodSeconds, if set, overrides the pod's.
const (
	KillLivenessFailed KillReason = "LivenessFailed"
	KillStartupFailed  KillReason = "StartupFailed"
)

// ContainerKill is a request to kill one container of a pod that keeps running.
type ContainerKill struct {
	Pod       *v1.Pod
	Container *cri.ContainerStatus
	// PodIP is the target of an httpGet hook that does not set host.
	PodIP string
	Why   KillReason
	// Message is the message of the Killing event.
	Message string
	// NoGrace skips the preStop hook and the grace period, as a grace period of zero does.
	NoGrace bool
	// Notice may be nil.
	Notice Notice
}

// KillContainer stops one container of a pod that keeps running, within the grace period of the pod or of the failed probe.
// After an error the caller must retry, and the retry continues within the same grace period.
func (t *Terminator) KillContainer(ctx context.Context, k ContainerKill) error {
	v := newTarget(k.Pod, k.Container, k.Message, k.PodIP)
	v.notice = k.Notice
	grace := k.grace()
	if grace == 0 {
		v.preStop = nil
	}
	t.opts.Logger.Info("Killing container", "pod", k.Pod.Namespace+"/"+k.Pod.Name, "uid", k.Pod.UID, "container", k.Container.Name,
		"id", k.Container.ID, "reason", string(k.Why))
	v.budget = t.begin(v.uid, k.Container.ID, grace, time.Time{})
	if err := t.stopInRound(ctx, v); err != nil {
		t.update(v, func(state *killState) { state.why = k.Why })
		return err
	}
	t.kills.Clear(v.uid, k.Container.ID)
	return nil
}

// Killing returns the reason of an unfinished KillContainer call for the container, or "". The caller must retry that kill even
// if the reason no longer applies, because the container may already have been signaled.
func (t *Terminator) Killing(uid types.UID, containerID string) KillReason {
	return t.kills.Get(uid, containerID).why
}

// attempt makes one attempt to stop a container. The order of its steps is this package's contract: a sidecar waits for other
// containers after its preStop hook and before its stop signal.
func (t *Terminator) attempt(ctx context.Context, v target) (err error) {
	if v.container.State == cri.ContainerCreated {
		if v.container, err = t.awaitStart(ctx, v, t.deadline(v)); err != nil || !v.container.MayRun() {
			return err
		}
	}
	if before := t.update(v, func(k *killState) { k.announced = true }); !before.announced {
		t.opts.Recorder.Event(v.object, v1.EventTypeNormal, "Killing", v.message)
	}
	if err := t.runPreStop(ctx, v); err != nil {
		return err
	}
	if err := t.awaitPredecessors(ctx, v); err != nil {
		return err
	}
	if v.notice != nil {
		stopped := v.notice(ctx, v.container)
		defer func() { stopped(err) }()
	}
	return t.stop(ctx, v, t.deadline(v))
}

// stop sends the stop signal and waits for the container to exit.
func (t *Terminator) stop(ctx context.Context, v target, deadline time.Time) error {
	id := v.container.ID
	err := t.stopWithRetry(ctx, id, deadline)
	if err == nil || errdefs.IsNotFound(err) {
		return nil
	}
	// Follow up only if the runtime itself returned the error.
	if ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		// Some runtimes return an error when stopping an exited container.
		if t.exited(ctx, id) {
			return nil
		}
		if t.rejected(v, deadline) {
			t.opts.Logger.Warn("Failed to stop container gracefully, killing it", "id", id, "error", err)
			err = t.opts.Runtime.StopContainer(ctx, id, 0)
		}
	}
	if err == nil {
		return nil
	}
	return fmt.Errorf("stopping container %q (%s): %w", v.container.Name, id, err)
}

// stopWithRetry calls StopContainer, and reissues the call if it hangs past the grace period. Once the backoff has reached its
// maximum, the final call has no additional timeout.
func (t *Terminator) stopWithRetry(ctx context.Context, id string, deadline time.Time) error {
	margins := backoff.Exponential(initialStopMargin, maxStopMargin)
	for margin := time.Duration(0); margin < maxStopMargin; {
		margin = margins.Step()
		grace := stopGrace(deadline, t.opts.Clock.Now())
		timed, cancel := context.WithTimeout(ctx, grace+margin)
		err := t.opts.Runtime.StopContainer(timed, id, grace)
		expired := timed.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !expired {
			return err
		}
		t.opts.Logger.Warn("Timed out waiting for the runtime to stop container, retrying", "id", id, "grace", grace, "patience", margin)
	}
	return t.opts.Runtime.StopContainer(ctx, id, stopGrace(deadline, t.opts.Clock.Now()))
}

// exited reports whether the runtime confirms that the container has exited or no longer exists.
func (t *Terminator) exited(ctx context.Context, id string) bool {
	status, err := t.opts.Runtime.ContainerStatus(ctx, id)
	if err != nil {
		return errdefs.IsNotFound(err)
	}
	return status.GetState() == runtimeapi.ContainerState_CONTAINER_EXITED
}
