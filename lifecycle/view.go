// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/podstore"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/resize"
)

// podView combines the desired pods with their workers, allocated resources and runtime state. It only reads them.
type podView struct {
	pods    *podstore.Store
	workers *podworker.Workers
	resizes *resize.Manager
	pleg    *pleg.PLEG
}

// active returns the admitted pods that may have running containers.
func (v *podView) active() []*v1.Pod {
	return v.pods.List(func(pod *v1.Pod) bool {
		// The API phase alone is unreliable: it lags behind the worker, and another client may set it while containers are stopping.
		terminated := podrules.Terminal(pod.Status.Phase) && !v.workers.TerminationRequested(pod.UID)
		return v.workers.Known(pod.UID) && v.workers.CouldHaveRunningContainers(pod.UID) && !terminated
	})
}

// allocated returns the active pods with their allocated resources.
func (v *podView) allocated() []*v1.Pod {
	pods := v.active()
	for i, pod := range pods {
		pods[i] = v.resizes.Allocated(pod)
	}
	return pods
}

// evictable returns the active pods that are not terminating, with their allocated resources.
func (v *podView) evictable() []*v1.Pod {
	return slices.DeleteFunc(v.allocated(), func(pod *v1.Pod) bool { return v.workers.TerminationRequested(pod.UID) })
}

// rankable returns the active pods, or none before the source has synced: the ranking of some pods may pick the wrong one. It omits
// the stopped pods that wait for a driver to release their devices, whose eviction would free nothing.
func (v *podView) rankable() []*v1.Pod {
	if !v.pods.Synced() {
		return nil
	}
	return slices.DeleteFunc(v.allocated(), func(pod *v1.Pod) bool { return v.workers.TerminationRequested(pod.UID) && !v.pleg.MayRun(pod.UID) })
}

func (v *podView) stopping(uid types.UID) bool {
	return v.workers.Known(uid) && v.workers.CouldHaveRunningContainers(uid)
}

func (v *podView) couldHaveRunningContainers(uid types.UID) bool {
	return !v.pods.Rejected(uid) && v.workers.CouldHaveRunningContainers(uid)
}

func (v *podView) inRuntime(uid types.UID) bool {
	pods, _, _ := v.pleg.Observation()
	return slices.ContainsFunc(pods, func(p pleg.PodRecord) bool { return p.UID == uid })
}

func observedUIDs(p *pleg.PLEG) []types.UID {
	pods, _, _ := p.Observation()
	uids := make([]types.UID, len(pods))
	for i := range pods {
		uids[i] = pods[i].UID
	}
	return uids
}

// nodeCache is Options.Node. The Node is shared and must not be modified.
type nodeCache func() *v1.Node

func (n nodeCache) labels() map[string]string {
	if node := n(); node != nil {
		return node.Labels
	}
	return nil
}

func (n nodeCache) allocatable() v1.ResourceList {
	if node := n(); node != nil {
		return node.Status.Allocatable
	}
	return nil
}
