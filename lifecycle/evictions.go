// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// evictions records the pods that this process evicted, with the reason.
type evictions struct {
	mu   sync.Mutex
	pods map[types.UID]*status.Failure
}

// add records an eviction. It returns false if the pod was already evicted.
func (v *evictions) add(uid types.UID, why *status.Failure) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.pods[uid] != nil {
		return false
	}
	v.pods[uid] = why
	return true
}

// failure returns the reason for the pod's eviction, or nil if it was not evicted.
func (v *evictions) failure(uid types.UID) *status.Failure {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.pods[uid]
}

func (v *evictions) forget(uid types.UID) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.pods, uid)
}

// evictablePods returns the active pods that are not terminating, with their allocated resources.
func (e *Engine) evictablePods() (out []*v1.Pod) {
	for _, pod := range e.activePods() {
		if !e.workers.TerminationRequested(pod.UID) {
			out = append(out, e.resizes.Allocated(pod))
		}
	}
	return out
}

// evictPod fails a pod that exceeded an ephemeral storage limit and terminates it with the kubelet's eviction grace period.
func (e *Engine) evictPod(pod *v1.Pod, why evict.Verdict) bool {
	current, ok := e.pods.Get(pod.UID)
	if !ok || e.workers.TerminationRequested(pod.UID) || !e.evicted.add(pod.UID, &status.Failure{Reason: evict.Reason, Message: why.Message}) {
		return false
	}
	e.log.Info("Evicting pod", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "message", why.Message)
	e.warn(pod, evict.Reason, why.Message)
	grace := evict.Grace
	e.workers.Update(podworker.Update{Type: podworker.Kill, Pod: e.resizes.Allocated(current), Grace: &grace})
	return true
}

// wasEvicted reports whether this or an earlier node process evicted the pod.
func (e *Engine) wasEvicted(uid types.UID) bool {
	if e.evicted.failure(uid) != nil {
		return true
	}
	pod, ok := e.pods.Get(uid)
	return ok && pod.Status.Phase == v1.PodFailed && pod.Status.Reason == evict.Reason
}

// reclaimable reports whether GC may remove all containers of a terminated pod: it was evicted, or the host is under disk pressure
// and the API server has its terminal phase. This frees layers, logs and images without evicting a running pod.
func (e *Engine) reclaimable(uid types.UID) bool {
	if e.workers.CouldHaveRunningContainers(uid) {
		return false
	}
	pod, ok := e.pods.Get(uid)
	return e.wasEvicted(uid) || ok && podrules.Terminal(pod.Status.Phase) && e.opts.Machine.Facts().DiskPressure()
}

// freeEvicted removes the containers of a terminated, evicted pod to free its layers and logs. Periodic GC retries after a failure.
func (e *Engine) freeEvicted(ctx context.Context, pod *v1.Pod) {
	if !e.wasEvicted(pod.UID) {
		return
	}
	if err := e.gc.Collect(ctx, pod.UID); err != nil && ctx.Err() == nil {
		e.log.Warn("Failed to remove the containers of an evicted pod", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
	}
}
