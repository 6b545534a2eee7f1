// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// maxFailures is the number of attempts to start a hook.
const maxFailures = 3

// outcome is the value of the hook metric's outcome label.
type outcome string

const (
	succeeded   outcome = "succeeded"
	failed      outcome = "failed"
	timedOut    outcome = "timed_out"
	notStarted  outcome = "not_begun"
	interrupted outcome = "interrupted" // an earlier run was interrupted on the host and is not retried
	cutShort    outcome = "cut_short"   // a sleep hook exceeded the grace period
	ranBefore   outcome = "ran_before"  // the normal preStop hook was started while the container was running
)

// result is the outcome of a hook. A non-nil err is reported to the user in an event.
type result struct {
	outcome outcome
	err     error
}

// job runs one hook during one call to Run.
type job struct {
	*Runner
	Hook
	pod      *v1.Pod
	status   *cri.PodStatus
	deadline time.Time
}

// run runs the hook to completion and reports its result once.
func (j *job) run(ctx context.Context) error {
	res, err := j.perform(ctx)
	if err != nil {
		return fmt.Errorf("running the preStop hook of finished container %q: %w", j.Container.Name, err)
	}
	if before := j.update(func(p *progress) { p.done = true }); before.done {
		return nil
	}
	j.hooks.WithLabelValues(string(res.outcome)).Inc()
	if res.err != nil {
		j.event(v1.EventTypeWarning, "FailedPreStopHook", fmt.Sprintf("preStop hook of finished container %s failed: %v", j.Container.Name, res.err))
	}
	j.opts.Logger.Info("Finished preStop hook of exited container", "pod", j.pod.Namespace+"/"+j.pod.Name, "uid", j.pod.UID,
		"container", j.Container.Name, "outcome", string(res.outcome), "error", res.err)
	return nil
}

func (j *job) perform(ctx context.Context) (result, error) {
	if j.Hook.Runner == nil {
		started, err := j.normalHookStarted(ctx)
		if err != nil {
			return j.retry(ctx, err)
		}
		if started {
			return result{outcome: ranBefore}, nil
		}
	}
	if j.Container.Lifecycle.PreStop.Exec != nil {
		return j.runCommand(ctx)
	}
	return j.runOnHost(ctx)
}

// normalHookStarted reports whether an attempt to stop the running container already started its preStop hook.
func (j *job) normalHookStarted(ctx context.Context) (bool, error) {
	callCtx, cancel := context.WithTimeout(ctx, cri.DefaultTimeout)
	defer cancel()
	_, err := j.opts.Hooks.RunHook(callCtx, host.HookRequest{
		PodUID: j.pod.UID, ContainerID: j.Record.ID, Kind: host.HookPreStop, JoinOnly: true,
	})
	if errdefs.IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// runOnHost runs an httpGet or sleep hook on the host.
func (j *job) runOnHost(ctx context.Context) (result, error) {
	req, err := podrules.HookRequest(j.pod, j.Container, host.HookPreStopOnExit, j.Record.ID, j.opts.PodIP(j.pod, j.status))
	if err != nil {
		return result{notStarted, err}, nil
	}
	req.Timeout = j.remaining()
	callCtx, cancel := context.WithTimeout(ctx, req.Timeout+podrules.HookResponseTimeout)
	defer cancel()
	j.announce()
	got, err := j.opts.Hooks.RunHook(callCtx, req)
	switch {
	case err == nil:
		return classify(req, got), nil
	case ctx.Err() == nil && callCtx.Err() != nil:
		return result{timedOut, errors.New("timed out waiting for the hook result from the host")}, nil
	default:
		return j.retry(ctx, err)
	}
}

func classify(req host.HookRequest, r *host.HookResult) result {
	switch {
	case r.Interrupted:
		return result{outcome: interrupted}
	case r.TimedOut && req.Sleep != nil: // a sleep that uses up the grace period is not a failure
		return result{outcome: cutShort}
	case r.TimedOut:
		return result{timedOut, errTimeout}
	case r.ExitCode != 0:
		return result{failed, errors.New("the HTTP request failed")}
	default:
		return result{outcome: succeeded}
	}
}

var errTimeout = errors.New("the hook timed out and was killed")

// retry handles a failed call. It returns err, so that the caller retries with a fresh runtime status, until maxFailures or the
// deadline is reached. Cancellation and an unreachable host do not count as failures.
func (j *job) retry(ctx context.Context, err error) (result, error) {
	if ctx.Err() != nil || errdefs.IsUnavailable(err) {
		return result{}, err
	}
	before := j.update(func(p *progress) { p.failures++ })
	if before.failures+1 < maxFailures && j.opts.Clock.Now().Before(j.deadline) {
		return result{}, err
	}
	return result{notStarted, err}, nil
}

func (j *job) remaining() time.Duration {
	return max(j.deadline.Sub(j.opts.Clock.Now()), podrules.MinHook)
}

// announce records the PreStopOnExit event once per hook.
func (j *job) announce() {
	if before := j.update(func(p *progress) { p.announced = true }); !before.announced {
		j.event(v1.EventTypeNormal, "PreStopOnExit", "Running preStop hook of finished container "+j.Container.Name)
	}
}

func (j *job) event(eventType, reason, message string) {
	j.opts.Recorder.Event(podref.Container(j.pod, j.Container.Name), eventType, reason, message)
}

// update changes the hook's progress and returns the previous one.
func (j *job) update(change func(*progress)) progress {
	return j.progress.Update(j.pod.UID, j.Record.ID, change)
}
