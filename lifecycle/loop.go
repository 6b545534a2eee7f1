// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/probe"
)

const (
	housekeepingPeriod = 2 * time.Second // as in the kubelet
	// loopThreshold is how long the sync loop may stall before the node is unhealthy: the kubelet's max(2 x syncFrequency, 5m).
	loopThreshold = 5 * time.Minute
)

// heartbeat records when the sync loop last ran.
type heartbeat struct {
	clock clock.PassiveClock
	last  atomic.Pointer[time.Time] // nil until the sync loop starts
}

func (h *heartbeat) beat()         { h.last.Store(ptr.To(h.clock.Now())) }
func (h *heartbeat) started() bool { return h.last.Load() != nil }

// syncLoop is the engine's main loop. It never blocks on a pod, the runtime or the API server; blocking work is started in wg.
func (e *Engine) syncLoop(ctx context.Context, wg *sync.WaitGroup) {
	e.awaitFirstRelist(ctx)
	e.opts.Plugins.podsChanged()
	tick := e.clock.NewTicker(housekeepingPeriod)
	defer tick.Stop()
	retry := e.clock.NewTimer(resizeFirstRetry)
	defer retry.Stop()
	for {
		e.heartbeat.beat()
		select {
		case <-ctx.Done():
			return
		case ev := <-e.opts.Source.Events():
			e.handlePod(ev)
			e.opts.Plugins.podsChanged()
			if ev.Type == PodAdded { // an agent can start before the next housekeeping
				e.ensureSubstitutedDirs(ctx, wg)
			}
		case ev := <-e.pleg.Events():
			e.handleRuntime(ev)
		case u := <-e.probes.Updates():
			e.handleProbe(u)
		case <-e.refresh.wanted:
			e.handleRefreshes()
		case <-retry.C():
			e.resizeAdmitter.retry()
			retry.Reset(resizeRetry)
		case <-tick.C():
			e.housekeep(ctx, wg)
		}
	}
}

// awaitFirstRelist stores pod events until the PLEG has listed the runtime, and only then admits the added pods. Admitting earlier
// could mistake a running pod for a new one and reject it.
func (e *Engine) awaitFirstRelist(ctx context.Context) {
	var added []types.UID
	tick := e.clock.NewTicker(housekeepingPeriod)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C():
			e.substituteEarly(added)
		case ev := <-e.opts.Source.Events():
			switch ev.Type {
			case PodAdded:
				added = append(added, ev.Pod.UID)
				e.pods.Put(ev.Pod)
			case PodUpdated, PodReconciled:
				if !cri.Static(ev.Pod) {
					e.pods.Put(ev.Pod)
				}
			default:
				e.handlePod(ev)
			}
		case <-e.pleg.Observed():
			e.heartbeat.beat()
			for _, uid := range added {
				if pod, ok := e.pods.Get(uid); ok && !e.pods.Rejected(uid) {
					e.handlePodAdded(pod)
				}
			}
			e.resizeAdmitter.retry()
			return
		}
	}
}

// handleRuntime wakes the worker of a pod whose containers changed. A container exit is published immediately, because the worker
// may be busy for a long time and the pod should stop receiving traffic.
func (e *Engine) handleRuntime(ev pleg.Event) {
	if ev.Type == pleg.ContainerRemoved {
		return
	}
	pod, ok := e.pods.Get(ev.UID)
	if !ok || e.pods.Rejected(ev.UID) || e.awaitsRoom(pod) {
		return
	}
	if ev.Type == pleg.ContainerDied {
		e.publisher.republish(e.resizes.Allocated(pod), e.status.SetSoon)
	}
	e.update(podworker.Sync, pod)
}

// handleProbe publishes a probe result immediately and wakes the pod worker to act on it.
func (e *Engine) handleProbe(u probe.Update) {
	pod, ok := e.pods.Get(u.UID)
	if !ok || e.pods.Rejected(u.UID) {
		return
	}
	pod = e.resizes.Allocated(pod)
	e.publisher.republish(pod, e.status.Set)
	e.workers.Update(podworker.Update{Type: podworker.Sync, Pod: pod})
}

// update sends a pod to its worker. Workers only ever see a pod's allocated resources, not the desired ones.
func (e *Engine) update(t podworker.UpdateType, pod *v1.Pod) {
	e.workers.Update(podworker.Update{Type: t, Pod: e.resizes.Allocated(pod)})
}

// Healthy returns nil if the PLEG is healthy and the sync loop is running.
func (e *Engine) Healthy() error {
	if err := e.pleg.Healthy(); err != nil {
		return fmt.Errorf("PLEG is not healthy: %w", err)
	}
	if !e.heartbeat.started() {
		return errLoopStalled
	}
	return e.LoopHealthy()
}

var errLoopStalled = errors.New("pod sync loop is not running")

// LoopHealthy returns an error only if the sync loop has started and then stalled. No failure outside this process can cause that,
// so the result is suitable for a liveness probe.
func (e *Engine) LoopHealthy() error {
	if last := e.heartbeat.last.Load(); last != nil && e.clock.Since(*last) > loopThreshold {
		return errLoopStalled
	}
	return nil
}
