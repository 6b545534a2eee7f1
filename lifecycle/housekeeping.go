// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
)

const (
	// confirmTimeout bounds the question to the API whether a runtime pod's object is really gone.
	confirmTimeout = 10 * time.Second
	// collectParallel is how many orphans that do not run are collected at once.
	collectParallel = 8
	// strayPause is how long what could not be stopped after its pod's end is left alone.
	strayPause = time.Minute
	// askPause is how long a question to the API that was not answered is left alone.
	askPause = 10 * time.Second
)

// housekeep compares what is desired with what has workers and what runs. Until the source delivered its first complete
// list it only starts what waits for its turn: absence would prove nothing.
func (e *Engine) housekeep(ctx context.Context, wg *sync.WaitGroup) {
	desired, complete := e.desiredUIDs()
	for _, uid := range e.workers.TakeReturned(desired) {
		e.beginAnew(uid)
		if pod, ok := e.pod(uid); ok {
			e.metrics.restarted.WithLabelValues(podrules.StaticLabel(podrules.Static(pod))).Inc()
		}
	}
	e.stopReplaced(desired)
	e.startMissing(desired)
	if !complete {
		return
	}
	e.remains.Do(e.gc.Soon)
	e.workers.Forget(desired)
	e.status.Retain(e.shownUIDs(desired))
	active := e.nodeFacts().ActivePods
	e.metrics.setPods(e.Pods(), active)
	e.setTiers(ctx, wg, active)
	pods, _, _ := e.pleg.Observation() // there is one: nothing is decided without
	for _, p := range pods {
		_, wanted := desired[p.UID]
		switch {
		case p.Running && e.workers.Finished(p.UID):
			if e.strayDue(p) {
				e.tend(wg, p.UID, func() { e.stopStray(ctx, p) })
			}
		case !wanted && !e.workers.Known(p.UID):
			if e.strayDue(p) {
				e.tend(wg, p.UID, func() { e.orphan(ctx, p) })
			}
		}
	}
	e.forget(pods, desired)
}

// beginAnew forgets how a pod ended that is wanted again under the same UID: what comes has nothing of that.
func (e *Engine) beginAnew(uid types.UID) {
	e.status.Forget(uid)
	e.exits.Forget(uid)
}

// shownUIDs are the pods whose status is kept: those that are desired or still on their way out.
func (e *Engine) shownUIDs(desired map[types.UID]struct{}) map[types.UID]struct{} {
	out := maps.Clone(desired)
	e.mu.RLock()
	for uid := range e.seen {
		if e.workers.Known(uid) {
			out[uid] = struct{}{}
		}
	}
	e.mu.RUnlock()
	return out
}

// desiredUIDs returns a copy of the desired set, and false before it is complete.
func (e *Engine) desiredUIDs() (map[types.UID]struct{}, bool) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	out := make(map[types.UID]struct{}, len(e.desired))
	for uid := range e.desired {
		out[uid] = struct{}{}
	}
	return out, e.synced
}

// startMissing makes a worker for a desired pod that has none, for instance one whose earlier worker was that of an orphan, or one
// that did not match the node a moment ago.
func (e *Engine) startMissing(desired map[types.UID]struct{}) {
	for uid := range desired {
		pod, ok := e.pod(uid)
		if ok && !e.workers.Known(uid) && !e.isRejected(uid) && !e.waitsToStart(pod) && e.placed(pod) {
			e.workers.Update(podworker.Update{Type: podworker.Create, Pod: e.resizes.Add(pod)})
		}
	}
}

// stopReplaced ends what static pods wait for that have no worker yet. It needs no answer of the API, which may itself be one of
// them: the manifest that was read instead proves that nobody wants the old pod.
func (e *Engine) stopReplaced(desired map[types.UID]struct{}) {
	for uid := range desired {
		pod, ok := e.pod(uid)
		if !ok || !podrules.Static(pod) || e.workers.Known(uid) {
			continue
		}
		for _, p := range e.replaced(pod) {
			e.killOrphan(p)
		}
	}
}

// tend deals with a pod that the runtime should not have, unless that is under way.
func (e *Engine) tend(wg *sync.WaitGroup, uid types.UID, how func()) {
	e.mu.Lock()
	_, busy := e.tending[uid]
	e.tending[uid] = struct{}{}
	e.mu.Unlock()
	if busy {
		return
	}
	wg.Go(func() {
		defer func() {
			e.mu.Lock()
			delete(e.tending, uid)
			e.mu.Unlock()
		}()
		how()
	})
}

// orphan deals with a runtime pod that nobody wants. If something of it runs, or if this process never saw it in the API, the
// API is asked once more, past every cache, before anything is stopped or removed.
func (e *Engine) orphan(ctx context.Context, p pleg.PodRecord) {
	switch {
	case !p.Running && e.hasSeen(p.UID):
		e.collect(ctx, p)
	case !e.askedAndGone(ctx, p):
	case p.Running:
		e.killOrphan(p)
	default:
		e.see(p.UID)
		e.collect(ctx, p)
	}
}

func (e *Engine) tended(uid types.UID) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	_, ok := e.tending[uid]
	return ok
}

// stopStray stops what the runtime finished when its pod had ended already, for instance a sandbox whose making was given up.
func (e *Engine) stopStray(ctx context.Context, p pleg.PodRecord) {
	if !e.pleg.MayRun(p.UID) { // the pod ended while housekeeping looked at it
		return
	}
	log := e.log.With("pod", p.Namespace+"/"+p.Name, "uid", p.UID)
	log.Info("stopping what the runtime started after the pod's end")
	stray := &podworker.RuntimePod{UID: p.UID, Namespace: p.Namespace, Name: p.Name}
	if err := e.SyncTerminatingRuntimePod(ctx, stray, e.clock.Now().Add(removedGrace)); err != nil && ctx.Err() == nil {
		log.Warn("cannot stop what the runtime started after the pod's end", "error", err, "again_in", strayPause)
		e.pauseStray(p, strayPause)
	}
}

// strayRetry is when to deal with a pod again. It holds while the pod runs, or does not, as it did at the failure: that remains cannot be
// removed is no reason to let a container run that comes late.
type strayRetry struct {
	at      time.Time
	running bool
}

// pauseStray leaves alone for a while what the runtime has of a pod that nobody wants, and says whether it is the first time.
func (e *Engine) pauseStray(p pleg.PodRecord, pause time.Duration) (first bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	_, again := e.strays[p.UID]
	e.strays[p.UID] = strayRetry{at: e.clock.Now().Add(pause), running: p.Running}
	return !again
}

// strayDue says whether to deal again with what the runtime has of a pod that nobody wants.
func (e *Engine) strayDue(p pleg.PodRecord) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	retry := e.strays[p.UID]
	return retry.running != p.Running || !e.clock.Now().Before(retry.at)
}

// askedAndGone asks for a few pods at a time, however many there are.
func (e *Engine) askedAndGone(ctx context.Context, p pleg.PodRecord) bool {
	select {
	case e.asking <- struct{}{}:
		defer func() { <-e.asking }()
		return e.confirmGone(ctx, p)
	case <-ctx.Done():
		return false
	}
}

// confirmGone says whether the API itself has no pod of this UID.
func (e *Engine) confirmGone(ctx context.Context, p pleg.PodRecord) bool {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	pod, err := e.opts.Source.Live(ctx, p.Namespace, p.Name)
	switch {
	case errdefs.IsNotFound(err):
		return true
	case err != nil:
		level := slog.LevelDebug
		if e.pauseStray(p, askPause) {
			level = slog.LevelWarn
		}
		e.log.Log(ctx, level, "cannot confirm that a pod is gone; its containers stay", "pod", p.Namespace+"/"+p.Name,
			"uid", p.UID, "error", err)
		return false
	default:
		return pod.UID != p.UID
	}
}

// killOrphan stops what nobody wants. The lock is held throughout, so that a pod that is wanted in this very moment is either
// seen here or made after the orphan has ended.
func (e *Engine) killOrphan(p pleg.PodRecord) {
	grace := e.orphanGrace(p)
	e.mu.Lock()
	defer e.mu.Unlock()
	if _, wanted := e.desired[p.UID]; wanted {
		return
	}
	e.log.Info("stopping an orphan: nobody wants its pod any more", "grace", grace, "pod", p.Namespace+"/"+p.Name, "uid", p.UID)
	e.metrics.orphans.Inc()
	e.seen[p.UID] = struct{}{}
	e.workers.Update(podworker.Update{
		Type: podworker.Kill, Grace: &grace,
		Runtime: &podworker.RuntimePod{UID: p.UID, Namespace: p.Namespace, Name: p.Name},
	})
}

// orphanGrace is the grace period of an orphan. That of a static pod is its own: nobody can delete one by force.
func (e *Engine) orphanGrace(p pleg.PodRecord) time.Duration {
	if !p.Static {
		return removedGrace
	}
	seen, _ := e.pleg.Get(p.UID)   // the last good observation, if there is an error
	pod, _ := cri.RestorePod(seen) // what cannot be read is told when the pod is stopped
	return podrules.GracePeriod(pod, v1.DefaultTerminationGracePeriodSeconds*time.Second)
}

// collect removes what is left of a pod that has ended and that the API no longer has.
func (e *Engine) collect(ctx context.Context, p pleg.PodRecord) {
	uid := p.UID
	select {
	case e.collecting <- struct{}{}:
		defer func() { <-e.collecting }()
	case <-ctx.Done():
		return
	}
	if removable, _ := e.removable(uid); !removable {
		return
	}
	if err := e.gc.Collect(ctx, uid); err != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) { // that the host is away is told once
		level := slog.LevelDebug
		if e.pauseStray(p, strayPause) {
			level = slog.LevelWarn
		}
		e.log.Log(ctx, level, "the remains of a pod cannot be removed", "uid", uid, "error", err, "again_in", strayPause)
	}
	e.pleg.RequestRelist(uid)
}

// forget drops what is remembered of pods that are neither desired nor in the runtime.
func (e *Engine) forget(pods []pleg.PodRecord, desired map[types.UID]struct{}) {
	keep := maps.Clone(desired)
	for _, p := range pods {
		keep[p.UID] = struct{}{}
	}
	e.mu.Lock()
	gone := make([]types.UID, 0, len(e.seen))
	for uid := range e.seen {
		if _, ok := keep[uid]; !ok && !e.workers.Known(uid) {
			gone = append(gone, uid)
			delete(e.seen, uid)
		}
	}
	maps.DeleteFunc(e.strays, func(uid types.UID, _ strayRetry) bool { _, ok := keep[uid]; return !ok })
	e.mu.Unlock()
	for _, uid := range gone {
		e.messages.forget(uid)
		e.sync.Forget(uid) // and the images' memory with it
		e.term.Forget(uid)
		e.exits.Forget(uid)
		e.probes.Remove(uid)
		e.shown.forget(uid)
		e.evicted.forget(uid)
		e.opts.Objects.Forget(uid)
	}
}

// removable answers the garbage collector. What the runtime has of a pod that this process never saw in the API is not taken: a
// list may be wrong, and housekeeping asks for that pod.
func (e *Engine) removable(uid types.UID) (removable, known bool) {
	_, desired := e.pod(uid)
	known = desired || e.workers.Known(uid)
	if !e.Synced() || !known && !e.hasSeen(uid) && e.mayBeInRuntime(uid) {
		return false, known
	}
	return e.workers.ContentRemovable(uid, desired), known
}

// mayBeInRuntime says whether the runtime has something of the pod, or whether that is not known yet.
func (e *Engine) mayBeInRuntime(uid types.UID) bool {
	_, _, observed := e.pleg.Observation()
	return !observed || e.inRuntime(uid)
}

func (e *Engine) hasSeen(uid types.UID) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	_, ok := e.seen[uid]
	return ok
}

func (e *Engine) see(uid types.UID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.seen[uid] = struct{}{}
}

func (e *Engine) couldHaveRunningContainers(uid types.UID) bool {
	if e.isRejected(uid) {
		return false
	}
	return e.workers.CouldHaveRunningContainers(uid)
}

func (e *Engine) pod(uid types.UID) (*v1.Pod, bool) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	pod, ok := e.desired[uid]
	return pod, ok
}

func (e *Engine) isRejected(uid types.UID) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	_, ok := e.rejected[uid]
	return ok
}
