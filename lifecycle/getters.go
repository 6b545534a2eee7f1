// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// Synced reports whether the pod source has delivered its initial list, so that the set of desired pods is complete.
func (e *Engine) Synced() bool { return e.pods.Synced() }

// Pods returns the latest version of every desired pod. The pods are shared and must not be modified.
func (e *Engine) Pods() []*v1.Pod { return e.pods.List(nil) }

// PodsVersion returns a number that changes whenever the result of Pods does. It is zero before the first pod.
func (e *Engine) PodsVersion() uint64 { return e.pods.Version() }

// UnfinishedPods returns the admitted pods that may still run, each with its latest status. It returns false, and no pods, until the
// pod source has synced. The pods share their fields with the engine's and must not be modified.
func (e *Engine) UnfinishedPods() (pods []*v1.Pod, synced bool) {
	if !e.Synced() {
		return nil, false
	}
	for _, desired := range e.Pods() {
		pod := *desired
		if latest, ok := e.status.Get(pod.UID); ok {
			pod.Status = *status.Merge(&desired.Status, &latest, false, e.clock.Now())
		}
		if !e.pods.Rejected(pod.UID) && !e.pods.Deferred(pod.UID) && (!podrules.Terminal(pod.Status.Phase) || e.stopping(pod.UID)) {
			pods = append(pods, &pod)
		}
	}
	return pods, true
}

// Pod returns a desired pod by name. If a terminating pod and its replacement share the name, Pod returns the replacement.
func (e *Engine) Pod(namespace, name string) (*v1.Pod, bool) {
	return e.pods.GetByName(namespace, name)
}

// RuntimeStatus returns the pod's latest runtime status from the PLEG cache, or an empty status if there is none.
func (e *Engine) RuntimeStatus(uid types.UID) (*cri.PodStatus, error) { return e.pleg.Get(uid) }

// Observed returns the UIDs of all pods that the PLEG last listed in the runtime, whether or not they are desired.
func (e *Engine) Observed() []types.UID { return observedUIDs(e.pleg) }

// Status returns the last status generated for a pod, which may not have been written to the API server yet.
func (e *Engine) Status(uid types.UID) (v1.PodStatus, bool) { return e.status.Get(uid) }

// MayRun reports whether the pod may have running containers; it is true until proven otherwise. It must only be called after
// Run has started the pod source.
func (e *Engine) MayRun(uid types.UID) bool {
	return e.workers.CouldHaveRunningContainers(uid) || e.pleg.MayRun(uid)
}
