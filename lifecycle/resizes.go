// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/resize"
	"github.com/tombolo-dev/tombolo/lifecycle/settings"
)

// The kubelet's initial delay and period for retrying pending resizes. Events that may free resources also trigger a retry.
const (
	resizeFirstRetry = 30 * time.Second
	resizeRetry      = 3 * time.Minute
)

// resizeAdmitter checks in-place resizes against the node, and retries the pending ones.
type resizeAdmitter struct {
	*podView
	facts    func() admission.Facts
	machine  Machine
	settings settings.Pods
}

// fits returns the admission check for a resize against the current node state. It returns nil until the pod source has synced,
// because the resources of pods not yet delivered would look free.
func (r *resizeAdmitter) fits() resize.Fits {
	if !r.pods.Synced() {
		return nil
	}
	facts := r.facts()
	return func(pod *v1.Pod, allocated func(*v1.Pod) *v1.Pod) (reason, message string) {
		now := facts
		now.ActivePods = make([]*v1.Pod, len(facts.ActivePods))
		for i, other := range facts.ActivePods {
			now.ActivePods[i] = allocated(other)
		}
		before := allocated(pod)
		if swapChanges(r.swap(), pod, before) {
			return v1.PodReasonInfeasible, "In-place resize of containers with swap is not supported."
		}
		if r.settings.NoPodCgroups && podLevelChanges(pod, before) {
			return v1.PodReasonInfeasible, "In-place resize of pod-level resources is not supported on a node without pod cgroups (--cgroups-per-qos=false)."
		}
		return admission.CheckResize(pod, before, now)
	}
}

// swap returns the host's swap configuration. It is empty until machine info is available, and on cgroup v1.
func (r *resizeAdmitter) swap() cri.Swap {
	facts := r.machine.Facts()
	if facts == nil || facts.CgroupVersion != 2 {
		return cri.Swap{}
	}
	return r.settings.Swap(facts)
}

// swapChanges reports whether a memory resize would change the swap limit of a container without restarting it. The kubelet does not
// support that either.
func swapChanges(swap cri.Swap, pod, allocated *v1.Pod) bool {
	before := map[string]*v1.Container{}
	for _, c := range podrules.Containers(allocated) {
		before[c.Name] = c
	}
	for kind, c := range podrules.Containers(pod) {
		old := before[c.Name]
		if kind == podrules.EphemeralContainer || old == nil || c.Resources.Requests.Memory().Equal(*old.Resources.Requests.Memory()) ||
			slices.Contains(old.ResizePolicy, v1.ContainerResizePolicy{
				ResourceName:  v1.ResourceMemory,
				RestartPolicy: v1.RestartContainer,
			}) {
			continue
		}
		if swap.UsesSwap(pod, c) || swap.UsesSwap(allocated, old) {
			return true
		}
	}
	return false
}

// podLevelChanges reports whether a resize changes pod-level resources, which the pod cgroup enforces.
func podLevelChanges(pod, allocated *v1.Pod) bool {
	return !equality.Semantic.DeepEqual(pod.Spec.Resources, allocated.Spec.Resources)
}

func (r *resizeAdmitter) retry() {
	if !r.resizes.Waiting() {
		return
	}
	fits := r.fits()
	if fits == nil {
		return
	}
	for _, uid := range r.resizes.Retry(fits) {
		if pod, ok := r.pods.Get(uid); ok {
			r.workers.Update(podworker.Update{Type: podworker.Change, Pod: r.resizes.Allocated(pod)})
		}
	}
}
