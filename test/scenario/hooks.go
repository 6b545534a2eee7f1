// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"context"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// hookKey identifies one run of a hook.
type hookKey struct {
	uid  types.UID
	id   string
	kind string
}

// hookRun is a started run of a hook. It completes lazily when it is due; there is no background goroutine.
type hookRun struct {
	container string
	began     time.Time
	due       time.Time // when it exits on its own
	deadline  time.Time // zero means none
	code      int32
	result    *host.HookResult
	// moved is closed when the deadline is shortened or the host process dies.
	moved chan struct{}
}

// hookBehaviour is the duration and the exit code of a container's hooks.
type hookBehaviour struct {
	uid       types.UID
	container string
	takes     time.Duration
	code      int32
}

// OnHook sets the duration and the exit code of a container's hooks. The newest setting wins.
func (h *Host) OnHook(uid types.UID, container string, takes time.Duration, code int32) {
	h.state.Lock()
	defer h.state.Unlock()
	h.hookBehaviours = append(h.hookBehaviours, hookBehaviour{uid, container, takes, code})
}

// Die simulates a crash of the host process: running hooks terminate, and their results are lost.
func (h *Host) Die() {
	h.cut()
	h.state.Lock()
	defer h.state.Unlock()
	for key, run := range h.hooks {
		if run.result == nil {
			h.settle(key, run)
		}
		if run.result == nil {
			h.finish(key, run, time.Now(), host.HookResult{ExitCode: -1, Interrupted: true}, "interrupted")
		}
	}
}

// RunHook implements the contract of host.HookRunner.
func (h *Host) RunHook(ctx context.Context, req host.HookRequest) (result *host.HookResult, err error) {
	err = h.call(ctx, "RunHook", req.PodUID, func(ctx context.Context) error {
		key := hookKey{req.PodUID, req.ContainerID, req.Kind}
		run, err := h.join(key, req)
		if err != nil {
			return err
		}
		result, err = h.await(ctx, key, run)
		return err
	})
	return result, err
}

// join starts the run, or finds the existing one and shortens its deadline.
func (h *Host) join(key hookKey, req host.HookRequest) (*hookRun, error) {
	h.state.Lock()
	defer h.state.Unlock()
	now := time.Now()
	run := h.hooks[key]
	if run == nil && req.JoinOnly {
		return nil, fmt.Errorf("hook %s of container %s was never started: %w", req.Kind, req.ContainerID, errdefs.ErrNotFound)
	}
	if run == nil {
		c, ok := h.runtime.Container(req.ContainerID)
		if !ok {
			return nil, fmt.Errorf("container %s: %w", req.ContainerID, errdefs.ErrNotFound)
		}
		if !c.Alive && req.Kind != host.HookPreStopOnExit {
			return nil, fmt.Errorf("container %s does not run: %w", req.ContainerID, errdefs.ErrFailedPrecondition)
		}
		run = &hookRun{container: c.Name, began: now, moved: make(chan struct{})}
		takes := time.Duration(0)
		for _, m := range h.hookBehaviours {
			if m.uid == key.uid && (m.container == "" || m.container == c.Name) {
				takes, run.code = m.takes, m.code
			}
		}
		if req.Sleep != nil {
			takes = *req.Sleep
		}
		run.due = now.Add(takes)
		h.hooks[key] = run
		h.traceHook(key, run, now, "begins")
	}
	if d := now.Add(req.Timeout); req.Timeout > 0 && (run.deadline.IsZero() || d.Before(run.deadline)) {
		run.deadline = d
		close(run.moved)
		run.moved = make(chan struct{})
	}
	return run, nil
}

// await blocks until the run has finished.
func (h *Host) await(ctx context.Context, key hookKey, run *hookRun) (*host.HookResult, error) {
	for {
		h.state.Lock()
		h.settle(key, run)
		result, moved, end := run.result, run.moved, run.end()
		h.state.Unlock()
		if result != nil {
			return result, nil
		}
		if err := h.sleepUntil(ctx, end, moved, key.id); err != nil {
			return nil, err
		}
	}
}

// sleepUntil blocks until the given time, until moved is closed or until the container exits. It returns the error of ctx if that is
// done first.
func (h *Host) sleepUntil(ctx context.Context, end time.Time, moved <-chan struct{}, id string) error {
	until, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	go func() {
		select {
		case <-moved:
			cancel()
		case <-until.Done():
		}
	}()
	_ = h.runtime.Wait(until, func() bool { return !h.isRunning(id) })
	return ctx.Err()
}

func (h *Host) isRunning(id string) bool {
	c, ok := h.runtime.Container(id)
	return ok && c.Alive
}

// end returns when the run finishes unless it is interrupted.
func (r *hookRun) end() time.Time {
	if !r.deadline.IsZero() && r.deadline.Before(r.due) {
		return r.deadline
	}
	return r.due
}

// settle finishes a run that is due. The state is locked.
func (h *Host) settle(key hookKey, run *hookRun) {
	if run.result != nil {
		return
	}
	end := run.end()
	if c, ok := h.runtime.Container(key.id); !ok || !c.Alive {
		at := time.Now()
		if ok {
			at = c.FinishedAt
		}
		if at.Before(end) {
			h.finish(key, run, at, host.HookResult{ExitCode: -1}, "ends with its container")
			return
		}
	}
	switch {
	case end.After(time.Now()):
	case end.Before(run.due):
		h.finish(key, run, end, host.HookResult{ExitCode: -1, TimedOut: true}, "times out")
	default:
		h.finish(key, run, end, host.HookResult{ExitCode: run.code}, fmt.Sprintf("ends code=%d", run.code))
	}
}

func (h *Host) finish(key hookKey, run *hookRun, at time.Time, r host.HookResult, how string) {
	if !r.Interrupted {
		r.Duration = at.Sub(run.began)
	}
	run.result = &r
	close(run.moved)
	run.moved = make(chan struct{})
	h.traceHook(key, run, at, how)
}

func (h *Host) traceHook(key hookKey, run *hookRun, at time.Time, how string) {
	h.trace.add(at, Event{
		Text: fmt.Sprintf("hook %s %s/%s %s", key.kind, h.pods[key.uid], run.container, how),
		UID:  key.uid, Container: run.container, ID: key.id, Detail: key.kind,
	})
}
