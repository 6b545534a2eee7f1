// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/eviction/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

const (
	// cleanupTimeout is how long, beyond its grace period, an evicted pod may take to release its resources before eviction continues.
	cleanupTimeout = 30 * time.Second
	// terminationPoll is how often a pod that was killed is checked.
	terminationPoll = 100 * time.Millisecond
)

// Stats lists the resource usage of this node's containers and pods.
type Stats interface {
	ListStats(ctx context.Context) ([]*runtimeapi.ContainerStats, error)
	ListSandboxStats(ctx context.Context) ([]*runtimeapi.PodSandboxStats, error)
}

// NodePressure configures node-pressure eviction. All fields are required.
type NodePressure struct {
	Policy *evict.Policy
	Stats  Stats
	// ReclaimImages makes the host remove unused images.
	ReclaimImages func(ctx context.Context) error
	// Warn records a Warning event on the Node.
	Warn func(reason, message string)
}

func (e *Engine) newPressureManager(o *NodePressure) *pressure.Manager {
	return pressure.New(pressure.Options{
		Policy: o.Policy, Facts: e.opts.Machine.Facts, Host: e.opts.Host, Stats: o.Stats, Pods: e.rankablePods,
		ReclaimDisk: e.reclaimDisk, Evict: e.evictUnderPressure, Warn: o.Warn, Clock: e.clock, Logger: part(e.log, "evict"),
	})
}

// Pressure returns the pressure conditions that are true. It returns none without Options.NodePressure.
func (e *Engine) Pressure() []v1.NodeConditionType {
	if e.pressure == nil {
		return nil
	}
	return e.pressure.Conditions()
}

func (e *Engine) underDiskPressure() bool {
	if e.pressure == nil {
		return e.opts.Machine.Facts().DiskPressure()
	}
	return slices.Contains(e.Pressure(), v1.NodeDiskPressure)
}

// rankablePods returns the active pods, or none before the source has synced: the ranking of some pods may pick the wrong one. It omits
// the stopped pods that wait for a driver to release their devices, whose eviction would free nothing.
func (e *Engine) rankablePods() []*v1.Pod {
	if !e.Synced() {
		return nil
	}
	return slices.DeleteFunc(e.allocatedPods(), func(pod *v1.Pod) bool { return e.workers.TerminationRequested(pod.UID) && !e.pleg.MayRun(pod.UID) })
}

// reclaimDisk removes the containers of terminated pods and then, if images is set, the unused images.
func (e *Engine) reclaimDisk(ctx context.Context, images bool) error {
	var errs []error
	for _, uid := range e.Observed() {
		if pod, ok := e.pods.Get(uid); !ok || podrules.Terminal(pod.Status.Phase) {
			errs = append(errs, e.gc.Collect(ctx, uid))
		}
	}
	if images {
		errs = append(errs, e.opts.NodePressure.ReclaimImages(ctx))
	}
	return errors.Join(errs...)
}

// evictUnderPressure evicts a pod and waits until its resources are released.
func (e *Engine) evictUnderPressure(ctx context.Context, ev pressure.Eviction) {
	if e.killPod(ev.Pod, &status.Failure{Reason: evict.Reason, Message: ev.Message, Disruption: ev.Message}, ev.Grace) {
		e.opts.Recorder.AnnotatedEventf(ev.Pod, ev.Annotations, v1.EventTypeWarning, evict.Reason, "%s", ev.Message)
		e.evict.Count(ev.Signal)
	}
	ctx, cancel := context.WithTimeout(ctx, min(ev.Grace, time.Hour)+cleanupTimeout)
	defer cancel()
	if err := e.awaitCleanup(ctx, ev.Pod.UID); errors.Is(err, context.DeadlineExceeded) {
		e.warn(ev.Pod, "ExceededGracePeriod", "Container runtime did not kill the pod within specified grace period.")
	}
}

// awaitCleanup waits until a pod's resources are released, or until ctx is done.
func (e *Engine) awaitCleanup(ctx context.Context, uid types.UID) error {
	tick := e.clock.NewTicker(terminationPoll)
	defer tick.Stop()
	for e.workers.Known(uid) && !e.workers.Finished(uid) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C():
		}
	}
	return nil
}
