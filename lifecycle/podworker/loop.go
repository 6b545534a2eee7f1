// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"context"
	"errors"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
)

// job is a snapshot of a worker's state for one step, taken under the lock.
type job struct {
	phase   Phase
	update  UpdateType
	pod     *v1.Pod
	runtime *RuntimePod
	grace   Grace
	ctx     context.Context // scoped to this step and passed on explicitly.
	cancel  context.CancelFunc
}

func (w *Workers) run(wk *worker) {
	timer := w.opts.Clock.NewTimer(resyncInterval)
	defer timer.Stop()
	var lastAct time.Time // when a step last may have changed the runtime
	for {
		select {
		case <-w.ctx.Done():
			return
		case <-wk.wake:
		case <-timer.C():
		}
		j := w.take(wk)
		acted, err := w.step(wk, j, lastAct)
		j.cancel()
		if err != nil {
			acted = w.opts.Clock.Now()
		}
		if acted.After(lastAct) {
			lastAct = acted
		}
		if w.ctx.Err() != nil {
			return
		}
		again, done := w.advance(wk, j, err)
		if done {
			return
		}
		timer.Reset(again)
	}
}

// take consumes the pending update and prepares the next step.
func (w *Workers) take(wk *worker) job {
	w.mu.Lock()
	defer w.mu.Unlock()
	j := job{
		phase:   wk.state.phase(),
		update:  Sync,
		pod:     wk.pod,
		runtime: wk.runtime,
		grace:   wk.state.grace,
	}
	if wk.pending != nil {
		j.update = wk.pending.Type
		wk.pending = nil
	}
	j.ctx, j.cancel = context.WithCancel(w.ctx)
	wk.cancelStep = j.cancel
	return j
}

// step waits for a runtime status newer than lastAct and runs the job. It returns when the job last changed the runtime, or zero if
// the cache already reflects all changes.
func (w *Workers) step(wk *worker, j job, lastAct time.Time) (acted time.Time, err error) {
	begin := w.opts.Clock.Now()
	defer func() { w.metrics.observe(j, w.opts.Clock.Since(begin)) }()
	if j.pod == nil {
		return time.Time{}, w.steps.SyncTerminatingRuntimePod(j.ctx, j.runtime, j.grace)
	}
	status, err := w.opts.Cache.GetNewerThan(j.ctx, wk.uid, lastAct)
	if err != nil {
		if w.opts.Warn != nil && j.ctx.Err() == nil && !errdefs.IsUnavailable(err) { // a link outage is not reported on each pod
			w.opts.Warn(j.pod, "FailedSync", "error determining status: "+err.Error())
		}
		return time.Time{}, err
	}
	j.pod = w.begin(wk, j) // the pod may have been updated during the wait
	return w.dispatch(wk, j, status)
}

func (w *Workers) dispatch(wk *worker, j job, status *cri.PodStatus) (acted time.Time, err error) {
	switch j.phase {
	case PhaseSync:
		out, err := w.steps.SyncPod(j.ctx, j.update, j.pod, status)
		w.wakeAt(wk, out.WakeAt)
		if out.Terminal && err == nil {
			w.completed(wk)
		}
		return out.Acted, err
	case PhaseTerminating:
		return time.Time{}, w.steps.SyncTerminatingPod(j.ctx, j.pod, status, j.grace)
	default:
		return time.Time{}, w.steps.SyncTerminatedPod(j.ctx, j.pod, status)
	}
}

// logFailure logs a failure as a warning, unless it repeats the previous one. A step that a newer update interrupted is not a failure.
func (w *Workers) logFailure(wk *worker, j job, err error) {
	if wk.pending != nil || errors.Is(err, context.Canceled) {
		return
	}
	log := w.opts.Logger.Warn
	if wk.lastError == err.Error() {
		log = w.opts.Logger.Debug
	}
	wk.lastError = err.Error()
	log("Failed to sync pod; retrying", "uid", wk.uid, "phase", j.phase.String(), "error", err)
}

// begin records the start metrics on a pod's first step, and returns the latest version of the pod.
func (w *Workers) begin(wk *worker, j job) *v1.Pod {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !wk.begun {
		wk.begun = true
		w.metrics.begun(j, w.opts.Clock.Since(wk.state.firstSeen))
	}
	return wk.pod
}

func (w *Workers) wakeAt(wk *worker, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	wk.state.wakeAt = at
}

// completed starts the termination of a pod that completed on its own.
func (w *Workers) completed(wk *worker) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if wk.state.complete(wk.pod, w.opts.Clock.Now()) {
		w.opts.Logger.Info("Pod completed; starting termination", "uid", wk.uid)
	}
}

// advance updates the state after a step. It returns the delay until the next step, and whether the worker is done.
func (w *Workers) advance(wk *worker, j job, err error) (time.Duration, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	wk.cancelStep = nil
	now := w.opts.Clock.Now()
	if err != nil {
		w.logFailure(wk, j, err)
		return wk.state.untilDue(w.retryDelay(j.phase, err, now), now), false
	}
	wk.lastError = ""
	switch {
	case j.pod == nil:
		wk.state.terminatedAt = now
		wk.state.finished = true
		delete(w.byUID, wk.uid)
		return 0, true
	case j.phase == PhaseTerminating:
		wk.state.terminatedAt = now
		wakeup.Send(wk.wake)
	case j.phase == PhaseTerminated:
		wk.state.finished = true
		return 0, true
	case wk.state.phase() != PhaseSync:
		wakeup.Send(wk.wake)
	}
	return wk.state.untilDue(w.retryDelay(j.phase, nil, now), now), false
}
