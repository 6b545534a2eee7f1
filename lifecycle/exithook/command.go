// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/containerd/errdefs"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/util/hostclock"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

var errNoSandbox = errors.New("the pod has no ready sandbox to run the hook in")

// runCommand runs an exec hook in a dedicated container, resuming from that container's current state.
func (j *job) runCommand(ctx context.Context) (result, error) {
	runner := j.Hook.Runner
	if runner == nil {
		id, res, err := j.create(ctx)
		if id == "" {
			return res, err
		}
		runner = &cri.ContainerStatus{ID: id, State: cri.ContainerCreated}
	}
	if runner.State == cri.ContainerCreated {
		if res, done, err := j.start(ctx, runner.ID); done || err != nil {
			return res, err
		}
	}
	return j.wait(ctx, runner)
}

// create creates the hook container. If id is empty, no container was created, and res and err are the job's result.
func (j *job) create(ctx context.Context) (id string, res result, err error) {
	sandbox := j.status.ReadySandbox()
	if sandbox == nil {
		return "", result{notStarted, errNoSandbox}, nil
	}
	cfg, sandboxCfg, release, err := j.opts.Configure(ctx, j.pod, j.status, j.Container, j.Record, j.Container.Lifecycle.PreStop.Exec.Command)
	if err == nil {
		defer release()
		err = ctx.Err()
	}
	if err == nil {
		// Ignore cancellation, so that the next caller sees whether the container exists.
		id, err = j.opts.Runtime.CreateContainer(context.WithoutCancel(ctx), sandbox.ID, cfg, sandboxCfg)
	}
	if err != nil {
		res, err = j.retry(ctx, err)
		return "", res, err
	}
	return id, result{}, nil
}

// start starts the hook container. done is true if it cannot be started, and res is then the hook's final result.
func (j *job) start(ctx context.Context, id string) (res result, done bool, err error) {
	if err := ctx.Err(); err != nil {
		return result{}, false, err
	}
	err = j.opts.Runtime.StartContainer(context.WithoutCancel(ctx), id)
	switch {
	case err == nil:
		j.announce()
		return result{}, false, nil
	case errdefs.IsUnavailable(err):
		return result{}, false, err
	}
	// The runtime rejects the call if a previous node process already started the container.
	status, statusErr := j.opts.Runtime.ContainerStatus(ctx, id)
	switch {
	case statusErr != nil && !errdefs.IsNotFound(statusErr):
		return result{}, false, statusErr
	case status.GetStartedAt() != 0 && status.GetState() != runtimeapi.ContainerState_CONTAINER_CREATED:
		return result{}, false, nil
	default:
		return result{notStarted, err}, true, nil
	}
}

// wait blocks until the hook container exits, and kills it if the hook times out.
func (j *job) wait(ctx context.Context, runner *cri.ContainerStatus) (result, error) {
	timed, cancel := context.WithTimeout(ctx, j.remainingFor(runner))
	defer cancel()
	begin, seen := j.opts.Clock.Now(), j.status
	for {
		switch runner.State {
		case cri.ContainerExited:
			return resultOf(runner), nil
		case cri.ContainerUnknown:
			return j.kill(ctx, runner.ID, result{failed, errors.New("the hook container is in an unknown state")})
		}
		next, err := j.opts.Cache.GetOther(timed, j.pod.UID, seen)
		if err == nil && next.ExitHook(j.Container.Name) == nil { // this runtime status may predate the container's creation
			next, err = j.opts.Cache.GetNewerThan(timed, j.pod.UID, begin)
		}
		switch {
		case ctx.Err() != nil:
			return result{}, ctx.Err()
		case timed.Err() != nil:
			return j.kill(ctx, runner.ID, result{timedOut, errTimeout})
		case err != nil:
			return result{}, err
		}
		seen, runner = next, next.ExitHook(j.Container.Name)
		if runner == nil {
			return result{failed, errors.New("the hook container was removed")}, nil
		}
	}
}

// remainingFor returns the hook's remaining time. A hook started by a previous node process is timed from its original start.
func (j *job) remainingFor(runner *cri.ContainerStatus) time.Duration {
	remaining := j.remaining()
	if runner.StartedAt.IsZero() {
		return remaining
	}
	start := runner.StartedAt.Add(-j.opts.ClockOffset())
	// A start before the container's exit shows that the host's clock has been advanced since.
	if reported := podrules.Published(j.pod, j.Container.Name); reported != nil && reported.State.Terminated != nil {
		if exited := reported.State.Terminated.FinishedAt.Time; exited.Sub(start) > hostclock.Threshold {
			start = exited
		}
	}
	end := start.Add(max(podrules.GracePeriod(j.pod, podrules.MinHook), podrules.MinHook))
	return max(min(remaining, end.Sub(j.opts.Clock.Now())), 0)
}

func (j *job) kill(ctx context.Context, id string, res result) (result, error) {
	if err := j.opts.Runtime.StopContainer(ctx, id, 0); err != nil {
		return result{}, fmt.Errorf("killing hook container %q: %w", id, err)
	}
	return res, nil
}

func resultOf(runner *cri.ContainerStatus) result {
	switch {
	case runner.ExitCode == 0:
		return result{outcome: succeeded}
	case runner.StartedAt.IsZero():
		return result{notStarted, fmt.Errorf("the hook container failed to start: %s", runner.Message)}
	default:
		return result{failed, fmt.Errorf("the hook exited with code %d", runner.ExitCode)}
	}
}
