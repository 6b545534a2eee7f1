// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/exithook"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

var _ podworker.Steps = (*Engine)(nil)

// SyncPod publishes the pod's status and reconciles its sandbox and containers with its spec.
func (e *Engine) SyncPod(ctx context.Context, _ podworker.UpdateType, pod *v1.Pod, rs *cri.PodStatus) (podworker.Outcome, error) {
	var out podworker.Outcome
	if st, ok := e.status.Get(pod.UID); ok && !podrules.Terminal(st.Phase) && status.PastDeadline(pod, st.StartTime, e.clock.Now()) {
		fresh, err := e.observe(ctx, pod.UID) // the pod may have completed before its deadline while the link was down
		if err != nil {
			return out, err
		}
		rs = fresh
	}
	rs = e.sync.Interpret(pod, rs)
	e.resizes.Observe(pod, rs)
	st, err := e.publish(ctx, pod, rs, false)
	if err != nil {
		return out, err
	}
	restarts := podrules.RestartAllTriggered(pod, rs)
	if st.Reason != status.ReasonDeadlineExceeded && e.evicted.failure(pod.UID) == nil && !restarts && e.exits.Complete(pod, rs) {
		out.Terminal = true // termination stops any running sidecars after the exit hooks
		return out, nil
	}
	deadline, limited := status.Deadline(pod, st.StartTime)
	if podrules.Terminal(st.Phase) {
		switch {
		case st.Reason != status.ReasonDeadlineExceeded:
		case status.CompletionReported(pod):
			out.Begun = deadline
		default:
			e.opts.Recorder.Event(podref.Pod(pod), v1.EventTypeNormal, status.ReasonDeadlineExceeded, status.MessageDeadlineExceeded)
		}
		out.Terminal = true
		return out, nil
	}
	if podsync.CannotRunAgain(pod, rs) {
		out.Terminal = true
		return out, nil
	}
	if !limited || status.IsDone(pod, &st) && !restarts { // a completed pod only has sidecars to stop, and they get their grace period
		return e.syncActive(ctx, pod, rs)
	}
	// Cancel in-flight work, such as an image pull, when activeDeadlineSeconds expires.
	active, cancel := context.WithTimeout(ctx, deadline.Sub(e.clock.Now()))
	defer cancel()
	out, err = e.syncActive(active, pod, rs)
	out.WakeAt = deadline
	if active.Err() != nil && ctx.Err() == nil {
		return out, nil
	}
	return out, err
}

// syncActive reconciles a pod that is not terminal and has not exceeded its active deadline.
func (e *Engine) syncActive(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus) (podworker.Outcome, error) {
	var out podworker.Outcome
	if err := e.ready(pod); err != nil {
		return out, err
	}
	e.probes.Sync(pod)
	defer e.pleg.Hold(pod.UID)()
	if len(rs.Containers) == 0 {
		e.opts.Objects.Expect(pod)
	}
	result := e.sync.Sync(ctx, pod, rs)
	if !result.Resized && e.pleg.Offer(ctx, result.Inspection) != nil {
		result.Acted = false // the cache already reflects the sync
	}
	if result.Acted {
		out.Acted = e.clock.Now() // taken before the relist request, so that the relist is recent enough for the next sync
	}
	switch {
	case result.Resized:
		e.pleg.RequestInspection(pod.UID)
	case result.Acted:
		e.pleg.RequestRelist(pod.UID)
	}
	if ctx.Err() != nil {
		return out, ctx.Err()
	}
	if result.Err == nil {
		return out, nil
	}
	if e.failOnPluginError(pod, result.Err) {
		return out, nil
	}
	// Publish the waiting reason of a container that failed to start, without waiting for the next sync.
	e.republish(pod, e.status.Set)
	if !result.BackoffUntil.IsZero() {
		return out, &podworker.RetryError{Err: result.Err, At: result.BackoffUntil}
	}
	return out, result.Err
}

// ready returns an error if the host cannot start the pod yet. The link needs no check, because every sync waits for a fresh
// runtime status first.
func (e *Engine) ready(pod *v1.Pod) error {
	if e.opts.Machine.Facts() == nil {
		return fmt.Errorf("host machine info is not available yet: %w", errdefs.ErrUnavailable)
	}
	if err := e.opts.Machine.RuntimeReady(); err != nil {
		return fmt.Errorf("container runtime is not ready: %w: %w", err, errdefs.ErrUnavailable)
	}
	if err := e.opts.Machine.NetworkReady(); err != nil && !pod.Spec.HostNetwork {
		e.warn(pod, "NetworkNotReady", fmt.Sprintf("network is not ready: %v", err))
		return fmt.Errorf("%w: %w", podworker.ErrNetworkNotReady, err)
	}
	return nil
}

// publish generates the pod's API status from its runtime status and passes it to the status manager.
func (e *Engine) publish(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus, terminal bool) (v1.PodStatus, error) {
	return e.publishBy(ctx, e.status.Set, pod, rs, terminal)
}

// publishBy is publish with a choice of the status manager's setter.
func (e *Engine) publishBy(
	ctx context.Context, set func(*v1.Pod, v1.PodStatus), pod *v1.Pod, rs *cri.PodStatus, terminal bool,
) (v1.PodStatus, error) {
	rs = e.sync.Interpret(pod, rs)
	if err := e.messages.collect(ctx, pod, rs); err != nil {
		return v1.PodStatus{}, err
	}
	e.published.mu.Lock()
	defer e.published.mu.Unlock()
	delete(e.published.newSandbox, pod.UID)
	st := status.Generate(e.statusInput(pod, rs, terminal))
	e.published.last[pod.UID] = rs
	if terminal {
		delete(e.published.last, pod.UID)
	}
	if e.status.Phase(pod.UID) == v1.PodPending && st.Phase == v1.PodRunning {
		e.metrics.start.Observe(e.clock.Since(e.workers.FirstSeen(pod.UID)).Seconds())
	}
	set(pod, st)
	return st, nil
}

// statusInput collects the inputs of status.Generate. The caller must hold e.published.mu.
func (e *Engine) statusInput(pod *v1.Pod, rs *cri.PodStatus, terminal bool) status.Input {
	in := status.Input{
		Probes: e.probes, Starting: func(cs *cri.ContainerStatus) bool { return e.sync.AwaitsPostStart(pod, cs) },
		Pod: pod, Runtime: rs, SandboxCreated: e.published.newSandbox[pod.UID], Terminal: terminal, HostIPs: e.opts.Machine.HostIPs(), Now: e.clock.Now(),
		AcceptIP: func(ip netip.Addr) bool { return e.acceptPodIP(pod, ip) },
		Exited:   func(cs *cri.ContainerStatus) bool { return e.hasExited(pod.UID, cs.ID) },
		WaitingReason: func(container string) (string, string, bool) {
			return e.sync.WaitingReason(pod.UID, container)
		},
		TerminationMessage: func(cs *cri.ContainerStatus) string { return e.messages.get(pod.UID, cs.ID).text },
		Resize:             e.resizes.Conditions(pod.UID),
		Failure:            e.evicted.failure(pod.UID),
		DeviceHealth:       func(c *v1.Container) ([]v1.ResourceStatus, bool) { return e.opts.Plugins.deviceHealth(pod, c) },
		Completed:          e.exits.Completed(pod, rs),
		Actuated: func(cs *cri.ContainerStatus) (v1.ResourceRequirements, bool) {
			return e.resizes.Actuated(pod, cs.ID)
		},
	}
	if cached, ok := e.status.Get(pod.UID); ok {
		in.Cached = &cached
	}
	if newest, ok := e.pods.Get(pod.UID); ok { // a readiness gate may have changed since the worker received the pod
		view := *pod
		view.Status = newest.Status
		in.Pod = &view
	}
	if actuated, ok := e.resizes.ActuatedPodResources(pod); ok {
		in.ActuatedPodResources = &actuated
	}
	return in
}

// sandboxReady publishes the PodReadyToStartContainers condition without waiting for image pulls.
func (e *Engine) sandboxReady(pod *v1.Pod) {
	e.published.mu.Lock()
	defer e.published.mu.Unlock()
	e.published.newSandbox[pod.UID] = true
	if last, ok := e.status.Get(pod.UID); ok {
		e.status.SetSoon(pod, status.WithSandbox(pod, last, e.clock.Now()))
	}
}

// publishTimeout limits how long publishing a status may delay a pod's termination.
const publishTimeout = time.Second

// SyncTerminatingPod runs the exit hooks of containers that exited on their own, then stops all containers by the deadline.
func (e *Engine) SyncTerminatingPod(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus, deadline time.Time) error {
	e.probes.StopStartupAndLiveness(pod.UID)
	rs = e.sync.Interpret(pod, rs)
	publishCtx, cancel := context.WithTimeout(ctx, publishTimeout)
	_, err := e.publish(publishCtx, pod, rs, false)
	cancel()
	if err != nil && ctx.Err() == nil {
		// An unreadable termination message must not block termination or use up the grace period. The status is published again below.
		e.log.Warn("Failed to publish the status of a terminating pod", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
	}
	if exithook.NeedsClock(pod, rs) && e.opts.Machine.Facts() == nil && e.clock.Now().Before(deadline) {
		return fmt.Errorf("host clock offset, which is needed to evaluate container exit times, is not known yet: %w", errdefs.ErrUnavailable)
	}
	rs, err = e.exits.Run(ctx, pod, rs, deadline)
	if err != nil {
		return err
	}
	defer e.pleg.Hold(pod.UID)()
	req := termination.Request{Pod: pod, Status: rs, Deadline: deadline, Unstarted: e.sync.Unstarted(pod.UID)}
	if pod.DeletionTimestamp == nil && podsync.CannotRunAgain(pod, rs) {
		req.Notice = e.sync.Interrupts(pod)
	}
	after, err := e.kill(ctx, req)
	if err != nil {
		return err
	}
	if pod.DeletionTimestamp == nil { // clients such as the Job controller read the exit reason only once, so wait for OOMKilled
		if after, err = e.pleg.GetWithExitReasons(ctx, pod.UID); err != nil {
			return err
		}
	}
	e.probes.Remove(pod.UID)
	// SyncTerminatedPod follows with the same status and the terminal phase.
	if _, err = e.publishBy(ctx, e.status.SetSoon, pod, after, true); err != nil {
		return err
	}
	return e.releaseBeforeTerminal(ctx, pod)
}

// SyncTerminatingRuntimePod stops all containers of an orphaned pod, using only what the runtime reports about it.
func (e *Engine) SyncTerminatingRuntimePod(ctx context.Context, p *podworker.RuntimePod, deadline time.Time) error {
	rs, err := e.observe(ctx, p.UID)
	if err != nil {
		return err
	}
	_, err = e.kill(ctx, termination.Request{Status: rs, Deadline: deadline})
	return err
}

// kill stops the pod and returns a runtime status that shows it stopped. The sandbox stop, the inspection and the reads of the
// termination messages share one round trip.
func (e *Engine) kill(ctx context.Context, req termination.Request) (*cri.PodStatus, error) {
	if err := e.term.StopContainers(ctx, req); err != nil {
		return nil, e.killFailed(ctx, req, err)
	}
	var reading sync.WaitGroup
	defer reading.Wait()
	var texts map[string]string
	if req.Pod != nil {
		reading.Go(func() { texts = e.messages.readStopped(ctx, req.Status) })
	}
	batched, inspection := batch.WithRequest(ctx, e.opts.Identity, req.Status.UID, e.clock.Now())
	if err := e.term.StopSandboxes(batched, req.Status); err != nil {
		return nil, e.killFailed(ctx, req, err)
	}
	after, err := e.observeStopped(ctx, inspection)
	if err != nil {
		return nil, err
	}
	reading.Wait()
	e.messages.putAll(req.Status.UID, texts)
	return after, nil
}

func (e *Engine) killFailed(ctx context.Context, req termination.Request, err error) error {
	if req.Pod != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		e.warn(req.Pod, "FailedKillPod", fmt.Sprintf("error killing pod: %v", err))
	}
	return err
}

// observe requests a relist of the pod and returns a runtime status that is newer than the call.
func (e *Engine) observe(ctx context.Context, uid types.UID) (*cri.PodStatus, error) {
	begin := e.clock.Now() // taken before the request, so that the requested relist counts as newer
	e.pleg.RequestRelist(uid)
	return e.pleg.GetNewerThan(ctx, uid, begin)
}

// observeStopped returns the pod's status from the inspection that followed its stop, or else from a relist. It returns an error
// if any container may still be running.
func (e *Engine) observeStopped(ctx context.Context, inspection *batch.Request) (after *cri.PodStatus, err error) {
	e.pleg.MarkStopped(inspection.UID)
	if after = e.pleg.Offer(ctx, inspection); after == nil {
		if after, err = e.observe(ctx, inspection.UID); err != nil {
			return nil, err
		}
	}
	for _, cs := range slices.Concat(after.Containers, after.ExitHooks) {
		if cs.MayRun() {
			return nil, fmt.Errorf("container %q of pod %s is %s after it was stopped", cs.Name, inspection.UID, cs.State)
		}
	}
	return after, nil
}

// SyncTerminatedPod removes the pod's volumes and directory and finalizes its status, which allows the API object to be deleted.
func (e *Engine) SyncTerminatedPod(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus) error {
	if !neverStarted(pod, rs) {
		if _, err := e.publish(ctx, pod, rs, true); err != nil {
			return err
		}
	}
	e.opts.Plugins.podsChanged()
	if err := e.cleanUp(ctx, pod); err != nil {
		if ctx.Err() == nil && !cri.OutcomeUnknown(err) {
			e.warn(pod, volume.ReasonUnmount, "Pod termination is blocked until its volumes can be removed from the host: "+err.Error())
		}
		return err
	}
	e.opts.Objects.Forget(pod.UID)
	e.status.Finish(pod)
	e.freeEvicted(ctx, pod)
	return nil
}

// cleanUp removes the pod's volumes and directory. The host rejects this while part of the pod is running, which happens when an
// abandoned call such as RunPodSandbox completes after the pod was seen as stopped. cleanUp then stops the pod and retries once.
func (e *Engine) cleanUp(ctx context.Context, pod *v1.Pod) error {
	err := e.volumes.Cleanup(ctx, pod.UID)
	if !errdefs.IsFailedPrecondition(err) {
		return err
	}
	stray := &podworker.RuntimePod{UID: pod.UID, Namespace: pod.Namespace, Name: pod.Name}
	if stopErr := e.SyncTerminatingRuntimePod(ctx, stray, e.clock.Now().Add(removedGrace)); stopErr != nil {
		return errors.Join(err, stopErr)
	}
	return e.volumes.Cleanup(ctx, pod.UID)
}

// neverStarted reports whether a pod became terminal before anything was created for it, like a rejected pod. Its status is final.
func neverStarted(pod *v1.Pod, rs *cri.PodStatus) bool {
	st := &pod.Status
	return podrules.Terminal(st.Phase) && len(st.ContainerStatuses)+len(st.InitContainerStatuses) == 0 && len(rs.Containers)+len(rs.Sandboxes) == 0
}
