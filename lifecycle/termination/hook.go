// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// outcome is the value of the hook metric's outcome label.
type outcome string

const (
	hookSucceeded   outcome = "succeeded"
	hookFailed      outcome = "failed"
	hookTimedOut    outcome = "timed_out"
	hookInterrupted outcome = "interrupted" // the host does not know the hook's result and does not rerun it
	hookGone        outcome = "container_gone"
	hookUnsupported outcome = "unsupported"
	hookCutShort    outcome = "cut_short" // a sleep hook exceeded the grace period
)

// failed reports whether the outcome causes a FailedPreStopHook event.
func (o outcome) failed() bool {
	return o == hookFailed || o == hookTimedOut || o == hookInterrupted || o == hookUnsupported
}

func preStopOf(pod *v1.Pod, container string) *v1.LifecycleHandler {
	if c, _ := podrules.Find(pod, container); c != nil && c.Lifecycle != nil {
		return c.Lifecycle.PreStop
	}
	return nil
}

// runPreStop runs or joins the container's preStop hook. It returns nil when the container may be stopped, even if the hook
// failed. An error means that the hook's result is unknown because ctx was canceled or the link was lost.
func (t *Terminator) runPreStop(ctx context.Context, v target) error {
	id := v.container.ID
	// Only a container that is known to be running gets its preStop hook.
	if v.preStop == nil || v.container.State != cri.ContainerRunning || t.kills.Get(v.uid, id).hookDone {
		return nil
	}
	begun := t.opts.Clock.Now()
	result, err := t.runHook(ctx, v)
	if errors.Is(err, errNoHookResult) {
		if err := t.checkLink(ctx, v, begun); err != nil {
			return err
		}
		if t.opts.Clock.Now().Before(t.deadline(v)) { // the call timed out because the link stalled or this process was frozen
			result, err = t.runHook(ctx, v)
		}
	}
	if errors.Is(err, errNoHookResult) {
		// The grace period is over, so stop the container. Do not mark the hook as done: if the stop fails, the retry requests it again.
		t.warnHook(v, hookResult{hookTimedOut, err})
		return nil
	}
	if err != nil {
		return err
	}
	t.update(v, func(k *killState) { k.hookDone = true })
	t.metrics.hooks.WithLabelValues(string(result.outcome)).Inc()
	if result.outcome == hookCutShort {
		t.metrics.cutShort.Inc()
	}
	if result.outcome.failed() {
		t.warnHook(v, result)
	}
	return nil
}

// warnHook reports a hook failure once per container.
func (t *Terminator) warnHook(v target, result hookResult) {
	if before := t.update(v, func(k *killState) { k.hookWarned = true }); before.hookWarned {
		return
	}
	t.opts.Recorder.Event(v.object, v1.EventTypeWarning, "FailedPreStopHook", podrules.HookFailed("PreStopHook", result.detail))
	t.opts.Logger.Warn("Failed to run preStop hook", "uid", v.uid, "container", v.container.Name, "id", v.container.ID,
		"outcome", string(result.outcome), "error", result.detail)
}

// hookResult is the outcome of a preStop hook. detail is logged and never contains the hook's output.
type hookResult struct {
	outcome outcome
	detail  error
}

var errNoHookResult = errors.New("timed out waiting for the hook result from the host")

func (t *Terminator) runHook(ctx context.Context, v target) (hookResult, error) {
	c, _ := podrules.Find(v.pod, v.container.Name)
	req, err := podrules.HookRequest(v.pod, c, host.HookPreStop, v.container.ID, v.podIP)
	if err != nil {
		return hookResult{hookUnsupported, err}, nil
	}
	now := t.opts.Clock.Now()
	v.budget.hookSent(now)
	req.Timeout = hookTime(v.budget.deadline(now), now)
	callCtx, cancel := context.WithTimeout(ctx, req.Timeout+podrules.HookResponseTimeout)
	defer cancel()
	got, err := t.opts.Hooks.RunHook(callCtx, req)
	switch {
	case err == nil:
		if got.HTTPFallback {
			reason, message := podrules.HTTPFallback(req.HTTPGet)
			t.opts.Recorder.Event(v.object, v1.EventTypeWarning, reason, message)
		}
		if duration, known := hookDuration(got); known {
			v.budget.hookRan(duration, t.opts.Clock.Now())
		}
		return classify(req, got), nil
	case ctx.Err() != nil:
		return hookResult{}, fmt.Errorf("running the preStop hook of container %q: %w", v.container.Name, ctx.Err())
	case callCtx.Err() != nil || errdefs.IsDeadlineExceeded(err):
		return hookResult{}, errNoHookResult
	case errdefs.IsNotFound(err):
		return hookResult{hookGone, err}, nil
	case errdefs.IsUnavailable(err):
		return hookResult{}, fmt.Errorf("running the preStop hook of container %q: %w", v.container.Name, err)
	case t.exited(ctx, v.container.ID):
		return hookResult{hookGone, err}, nil
	default:
		return hookResult{hookFailed, err}, nil
	}
}

// hookDuration returns how long a hook ran. Without the host's measurement, only a hook that timed out is known to have used all its time.
func hookDuration(r *host.HookResult) (duration time.Duration, known bool) {
	if r.Duration > 0 {
		return r.Duration, true
	}
	return unlimited, r.TimedOut
}

func classify(req host.HookRequest, r *host.HookResult) hookResult {
	switch {
	case r.Interrupted:
		return hookResult{hookInterrupted, errors.New("the host process or the runtime exited while the hook was running")}
	case r.ContainerEnded: // the container exited first, so the hook has no purpose left
		return hookResult{outcome: hookGone}
	case r.TimedOut && req.Sleep != nil: // a sleep that uses up the grace period is not a failure
		return hookResult{outcome: hookCutShort}
	case r.TimedOut:
		return hookResult{hookTimedOut, errors.New("the hook timed out and was killed")}
	case r.ExitCode != 0:
		return hookResult{hookFailed, fmt.Errorf("the hook exited with code %d", r.ExitCode)}
	default:
		return hookResult{outcome: hookSucceeded}
	}
}
