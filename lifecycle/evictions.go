// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
	"github.com/tombolo-dev/tombolo/lifecycle/evict/pressure"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// evictOverLimit fails a pod that exceeded an ephemeral storage limit and terminates it with the kubelet's eviction grace period.
func (k *podKiller) evictOverLimit(pod *v1.Pod, why evict.Verdict) bool {
	failure := &status.Failure{Reason: evict.Reason, Message: why.Message}
	if k.workers.TerminationRequested(pod.UID) || !k.kill(pod, failure, evict.Grace) {
		return false
	}
	k.recorder.warn(pod, evict.Reason, why.Message)
	return true
}

// reclaimPolicy decides which terminated pods lose their containers early to free disk space.
type reclaimPolicy struct {
	*podView
	killer   *podKiller
	machine  Machine
	pressure *pressure.Manager // nil without Options.NodePressure
}

// reclaimable reports whether GC may remove all containers of a terminated pod: it was evicted, or the host is under disk pressure
// and the API server has its terminal phase. This frees layers, logs and images without evicting a running pod.
func (r *reclaimPolicy) reclaimable(uid types.UID) bool {
	if r.workers.CouldHaveRunningContainers(uid) {
		return false
	}
	pod, ok := r.pods.Get(uid)
	return r.killer.wasEvicted(uid) || ok && podrules.Terminal(pod.Status.Phase) && r.underDiskPressure()
}

func (r *reclaimPolicy) underDiskPressure() bool {
	if r.pressure == nil {
		return r.machine.Facts().DiskPressure()
	}
	return slices.Contains(r.pressure.Conditions(), v1.NodeDiskPressure)
}
