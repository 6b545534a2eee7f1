// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
)

// housekeep reconciles the desired pods, the pod workers and the runtime, like the kubelet's HandlePodCleanups. Until the pod source
// has synced, a pod that is missing from the desired set may still exist, so housekeep only starts waiting pods and kills the static
// pods that they replace.
func (e *Engine) housekeep(ctx context.Context, wg *sync.WaitGroup) {
	desired, synced := e.pods.UIDs()
	e.shutdown.restartStaticPods()
	for _, uid := range e.workers.TakeRestartable(desired) {
		e.resetPod(uid)
		if pod, ok := e.pods.Get(uid); ok {
			e.metrics.restarted.WithLabelValues(podrules.StaticLabel(cri.Static(pod))).Inc()
		}
	}
	e.killReplacedStaticPods(desired)
	e.reviewSubstitutions(desired)
	e.ensureSubstitutedDirs(ctx, wg)
	e.startMissingWorkers(desired)
	if !synced {
		return
	}
	e.admitter.recallTrimmed()
	e.initialGC.Do(e.gc.Trigger)
	e.workers.Forget(desired)
	working := sets.New(e.pods.ListSeen(e.workers.Known)...) // a removed pod keeps its status while it terminates
	e.status.Retain(desired.Union(working))
	active := e.active()
	e.metrics.setPods(e.Pods(), active)
	e.qosCgroups.update(ctx, wg, active)
	runtimePods, _, _ := e.pleg.Observation() // the sync loop only starts after the first relist
	e.orphans.Sync(ctx, wg, runtimePods, desired)
	e.cleanUpRemovedPods(runtimePods, desired)
}

// resetPod drops the status, failure and exit hook state of a terminated pod that is desired again under the same UID.
func (e *Engine) resetPod(uid types.UID) {
	e.status.Forget(uid)
	e.killer.failures.Forget(uid)
	e.exits.Forget(uid)
}

// startMissingWorkers creates workers for desired pods that have none, for example because the pod's previous worker was
// terminating an orphan, or because its admission was deferred.
func (e *Engine) startMissingWorkers(desired sets.Set[types.UID]) {
	for uid := range desired {
		pod, ok := e.pods.Get(uid)
		if ok && !e.workers.Known(uid) && !e.pods.Rejected(uid) && !e.waitsToStart(pod) && e.admitter.admitDeferred(pod) {
			e.workers.Update(podworker.Update{Type: podworker.Create, Pod: e.resizes.Add(pod)})
			e.opts.Plugins.podsChanged()
		}
	}
}

// killReplacedStaticPods kills the predecessors of static pods that have no worker yet. The new manifest proves that the old pod is
// obsolete, so the API server, which may itself be one of these pods, is not queried.
func (e *Engine) killReplacedStaticPods(desired sets.Set[types.UID]) {
	for uid := range desired {
		if pod, ok := e.pods.Get(uid); ok && cri.Static(pod) && !e.workers.Known(uid) {
			for _, p := range e.orphans.ReplacedBy(pod) {
				e.orphans.Kill(p)
			}
		}
	}
}

// cleanUpRemovedPods runs the cleanup callbacks for pods that are not desired, not in the runtime and have no worker.
func (e *Engine) cleanUpRemovedPods(runtimePods []pleg.PodRecord, desired sets.Set[types.UID]) {
	keep := desired.Clone()
	for _, p := range runtimePods {
		keep.Insert(p.UID)
	}
	removed := e.pods.PruneSeen(func(uid types.UID) bool { return !keep.Has(uid) && !e.workers.Known(uid) })
	e.orphans.Retain(keep)
	for _, uid := range removed {
		for _, cleanUp := range e.podCleanups {
			cleanUp(uid)
		}
	}
}
