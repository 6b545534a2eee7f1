// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package gc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	"golang.org/x/sync/errgroup"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podmap"
)

// Period is the interval between passes, the same as the kubelet's container GC period.
const Period = time.Minute

// parallel limits how many pods one pass sweeps concurrently.
const parallel = 8

// Runtime is the part of CRI that a Collector uses. A successful list is complete and contains only this node's objects; an empty UID
// selects all pods. Removing an object that does not exist succeeds.
type Runtime interface {
	ListContainers(ctx context.Context, uid types.UID) ([]*runtimeapi.Container, error)
	ContainerStatus(ctx context.Context, id string) (*runtimeapi.ContainerStatus, error)
	StopContainer(ctx context.Context, id string, grace time.Duration) error
	RemoveContainer(ctx context.Context, id string) error
	ListSandboxes(ctx context.Context, uid types.UID) ([]*runtimeapi.PodSandbox, error)
	// RemoveSandbox also removes the sandbox's containers and tears down its network again, in case the stop was interrupted.
	RemoveSandbox(ctx context.Context, id string) error
}

// Logs removes the log files of one container instance. Missing files are not an error.
type Logs interface {
	RemoveLogs(ctx context.Context, path string) error
}

// Dirs lists and removes pod directories on the host. Removing a missing directory succeeds. A directory that contains a mount
// fails with FailedPrecondition and is retried in the next pass.
type Dirs interface {
	ListPods(ctx context.Context) ([]types.UID, error)
	RemovePod(ctx context.Context, uid types.UID, removeLogs bool) error
}

// PodState reports what may be collected for a pod. removable means that the pod is deleted and stopped, so everything may be
// removed. known means that it exists or is terminating, so only older instances may be. If both are false, the pod is skipped.
type PodState func(uid types.UID) (removable, known bool)

// Options configure New. Runtime, Logs, Dirs, Pods, Clock and Logger are required.
type Options struct {
	Runtime Runtime
	Logs    Logs
	Dirs    Dirs
	Pods    PodState
	// Reclaimable, if set, reports whether all dead containers of an existing pod may be removed to reclaim disk space.
	Reclaimable func(uid types.UID) bool
	// Polls, if set, aligns the periodic passes with other calls to the host, and skips those that would remove nothing.
	Polls  poll.Schedule
	Clock  clock.WithTicker
	Logger *slog.Logger
	// If Recorder and Node are both set, a failed pass records a ContainerGCFailed event on the Node.
	Recorder record.EventRecorder
	Node     *v1.ObjectReference
}

// Collector removes dead containers, sandboxes and pod directories. It is safe for concurrent use.
type Collector struct {
	opts    Options
	trigger chan struct{}

	busy podmap.Map[bool] // pods that are being swept
}

// New returns a Collector.
func New(o Options) *Collector {
	return &Collector{opts: o, trigger: make(chan struct{}, 1)}
}

// Run performs a pass every Period, and after each Trigger, until ctx is canceled.
func (c *Collector) Run(ctx context.Context) {
	ticker := c.opts.Clock.NewTicker(Period)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.trigger:
		case <-ticker.C():
			if c.opts.Polls != (poll.Schedule{}) && c.opts.Polls.Wait(ctx) && c.isClean(poll.Mark(ctx)) {
				continue
			}
		}
		c.report(ctx, c.pass(ctx))
	}
}

// Trigger requests an immediate pass from Run. It never blocks.
func (c *Collector) Trigger() {
	wakeup.Send(c.trigger)
}

// report logs a failed pass and, unless the host was unreachable, records an event.
func (c *Collector) report(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	c.opts.Logger.Warn("Garbage collection failed; retrying", "error", err, "after", Period)
	if c.opts.Recorder != nil && c.opts.Node != nil && !errdefs.IsUnavailable(err) {
		c.opts.Recorder.Event(c.opts.Node, v1.EventTypeWarning, "ContainerGCFailed", err.Error())
	}
}

// isClean reports whether a pass would remove nothing. It lists concurrently, in one round trip, which is not safe for a removal.
func (c *Collector) isClean(ctx context.Context) bool {
	var (
		sandboxes  []*runtimeapi.PodSandbox
		containers []*runtimeapi.Container
		dirs       []types.UID
		lists      errgroup.Group
	)
	lists.Go(func() (err error) { sandboxes, err = c.opts.Runtime.ListSandboxes(ctx, ""); return err })
	lists.Go(func() (err error) { containers, err = c.opts.Runtime.ListContainers(ctx, ""); return err })
	lists.Go(func() (err error) { dirs, err = c.opts.Dirs.ListPods(ctx); return err })
	if lists.Wait() != nil {
		return false
	}
	plans := c.planAll(sandboxes, containers)
	c.planDirs(plans, dirs)
	for _, p := range plans {
		if p.deleted || len(p.containers)+len(p.sandboxes) > 0 {
			return false
		}
	}
	return true
}

// planDirs adds the plans of the pods that have only a directory.
func (c *Collector) planDirs(plans map[types.UID]*plan, dirs []types.UID) {
	for _, uid := range dirs {
		if _, seen := plans[uid]; !seen {
			plans[uid] = c.planPod(uid, nil, nil)
		}
	}
}

// pass garbage-collects all pods.
func (c *Collector) pass(ctx context.Context) error {
	plans, err := c.plans(ctx, "")
	if err != nil {
		return err
	}
	dirs, err := c.opts.Dirs.ListPods(ctx)
	if err != nil {
		return fmt.Errorf("listing pod directories: %w", err)
	}
	c.planDirs(plans, dirs)
	errs := make([]error, len(plans))
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, p := range slices.Collect(maps.Values(plans)) {
		group.Go(func() error {
			errs[i] = c.sweep(ctx, p)
			return nil // one pod's failure must not affect the others
		})
	}
	_ = group.Wait() // errors are collected in errs
	return errors.Join(errs...)
}

// Collect garbage-collects one pod immediately, typically after it terminated or was deleted. It applies the same rules as Run.
func (c *Collector) Collect(ctx context.Context, uid types.UID) error {
	if uid == "" {
		return fmt.Errorf("garbage-collecting pod: UID must not be empty: %w", errdefs.ErrInvalidArgument)
	}
	plans, err := c.plans(ctx, uid)
	if err != nil {
		return err
	}
	p, ok := plans[uid]
	if !ok {
		p = c.planPod(uid, nil, nil)
	}
	return c.sweep(ctx, p)
}

// plans lists the sandboxes and containers of one pod, or of all pods if uid is empty, and plans their removal.
func (c *Collector) plans(ctx context.Context, uid types.UID) (map[types.UID]*plan, error) {
	sandboxes, err := c.opts.Runtime.ListSandboxes(ctx, uid)
	if err != nil {
		return nil, fmt.Errorf("listing sandboxes: %w", err)
	}
	containers, err := c.opts.Runtime.ListContainers(ctx, uid)
	if err != nil {
		return nil, fmt.Errorf("listing containers: %w", err)
	}
	return c.planAll(sandboxes, containers), nil
}
