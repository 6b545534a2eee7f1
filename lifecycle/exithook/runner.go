// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/containermap"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Runtime runs hook containers. Each method applies its own timeout and returns github.com/containerd/errdefs error classes.
// After Unavailable the call's effect is unknown, and the Runner checks the runtime's state.
type Runtime interface {
	// CreateContainer creates a container. It rejects a duplicate for the same pod, name and attempt.
	CreateContainer(ctx context.Context, sandboxID string, cfg *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig) (id string, err error)
	// StartContainer starts a container. It fails unless the container is in the created state.
	StartContainer(ctx context.Context, id string) error
	// StopContainer kills the container if grace is zero. It is idempotent.
	StopContainer(ctx context.Context, id string, grace time.Duration) error
	// ContainerStatus returns NotFound if the container does not exist.
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
}

// Cache is the PLEG's cache of pod runtime statuses.
type Cache interface {
	// RequestRelist requests a relist of the pod.
	RequestRelist(uid types.UID)
	// GetNewerThan blocks until it has a status from a relist that started after t.
	GetNewerThan(ctx context.Context, uid types.UID, t time.Time) (*cri.PodStatus, error)
	// GetOther blocks until it has a status other than seen.
	GetOther(ctx context.Context, uid types.UID, seen *cri.PodStatus) (*cri.PodStatus, error)
}

// Configure returns the config of a container that runs command after c (whose runtime status is record) has exited, and the
// config of the pod's newest sandbox. It is idempotent. An error is either a problem with the pod or Unavailable. After a success,
// the caller calls release when the runtime has the config.
type Configure func(
	ctx context.Context, pod *v1.Pod, status *cri.PodStatus, c *v1.Container, record *cri.ContainerStatus, command []string,
) (config *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig, release func(), err error)

// Options configure New. All fields are required except Registerer.
type Options struct {
	Runtime   Runtime
	Hooks     host.HookRunner
	Cache     Cache
	Configure Configure
	// PodIP returns the target of an httpGet hook that does not set host, or "" if it is unknown.
	PodIP    func(*v1.Pod, *cri.PodStatus) string
	Clock    clock.Clock
	Recorder record.EventRecorder
	// ClockOffset returns how far the host's clock is ahead of the node's.
	ClockOffset func() time.Duration
	Logger      *slog.Logger
	Registerer  prometheus.Registerer
}

// Runner runs the preStop hooks of containers that exited on their own.
type Runner struct {
	opts  Options
	hooks *prometheus.CounterVec
	// completed holds the pods for which Complete returned true. progress is keyed by the ID of the exited container. The runtime and
	// the host keep the durable state, so a restart at most repeats an event.
	completed podmap.Map[bool]
	progress  containermap.Map[progress]
}

// progress is the state of one hook. done is set once it has finished, with any outcome. failures counts the failed attempts to start it.
type progress struct {
	announced, done bool
	failures        int
}

// New returns a Runner.
func New(o Options) *Runner {
	return &Runner{opts: o, hooks: newHookCounter(o.Registerer)}
}

// Complete reports whether an opted-in pod that is not terminating has completed on its own and must be terminated with its exit
// hooks. The Runner remembers a true result, so a later deletion or failure of the pod does not cancel the hooks.
func (r *Runner) Complete(pod *v1.Pod, status *cri.PodStatus) bool {
	if !optedIn(pod) || podrules.Terminal(pod.Status.Phase) || !podrules.RegularFinished(pod, status) {
		return false
	}
	r.completed.Set(pod.UID, true)
	return true
}

// Completed reports whether Complete returned true for the pod, in this process or (as a hook container proves) in a previous one.
func (r *Runner) Completed(pod *v1.Pod, status *cri.PodStatus) bool {
	completed, _ := r.completed.Get(pod.UID)
	return completed || optedIn(pod) && status != nil && len(status.ExitHooks) > 0
}

// Forget drops the cached state of a finished pod.
func (r *Runner) Forget(uid types.UID) {
	r.completed.Forget(uid)
	r.progress.Forget(uid)
}

// Run runs the due hooks in parallel, killing those that time out, and then returns the latest runtime status. A hook failure
// does not block termination. An error is the context's, or means that the caller must retry with a fresh runtime status.
func (r *Runner) Run(ctx context.Context, pod *v1.Pod, status *cri.PodStatus, deadline time.Time) (*cri.PodStatus, error) {
	completed, _ := r.completed.Get(pod.UID)
	due := Due(Input{
		Pod: pod, Status: status, Completed: completed, ClockOffset: r.opts.ClockOffset(),
	})
	var (
		wg    sync.WaitGroup
		errs  = make([]error, len(due))
		acted bool
	)
	for i, hook := range due {
		if r.progress.Get(pod.UID, hook.Record.ID).done {
			continue
		}
		acted = true
		j := &job{Runner: r, Hook: hook, pod: pod, status: status, deadline: deadline}
		wg.Go(func() { errs[i] = j.run(ctx) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil || !acted {
		return status, err
	}
	begin := r.opts.Clock.Now()
	r.opts.Cache.RequestRelist(pod.UID)
	return r.opts.Cache.GetNewerThan(ctx, pod.UID, begin)
}
