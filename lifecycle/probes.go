// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
	"github.com/tombolo-dev/tombolo/lifecycle/probe"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// shown is the observation that each pod's status was last made from, so that a probe's result can be shown while the pod's
// worker is busy. Its lock is held while a status is made, because each is made from the one before.
type shown struct {
	mu   sync.Mutex
	last map[types.UID]*cri.PodStatus
	// made are the pods that got a sandbox since their observation.
	made map[types.UID]bool
}

func (s *shown) forget(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.last, uid)
	delete(s.made, uid)
}

// handleProbe shows a result at once and wakes the worker, which does what follows from it.
func (e *Engine) handleProbe(u probe.Update) {
	pod, ok := e.pods.Get(u.UID)
	if !ok || e.pods.Rejected(u.UID) {
		return
	}
	pod = e.resizes.Allocated(pod)
	e.show(pod, e.status.Set)
	e.workers.Update(podworker.Update{Type: podworker.Sync, Pod: pod})
}

// show makes the status that was last made anew, with what is known since. A pod of which none was made, or the last, has nothing to show.
func (e *Engine) show(pod *v1.Pod, set func(*v1.Pod, v1.PodStatus)) {
	e.shown.mu.Lock()
	defer e.shown.mu.Unlock()
	rs := e.shown.last[pod.UID]
	if rs == nil {
		return
	}
	in := e.statusInput(pod, rs, false)
	in.Completed = true // it may have ended before its deadline, which only another observation tells
	set(pod, status.Generate(in))
}

// podIP is where the pod is asked.
func (e *Engine) podIP(pod *v1.Pod, rs *cri.PodStatus) string {
	return podrules.PodIP(pod, rs.IPs, e.opts.Machine.HostIPs())
}
