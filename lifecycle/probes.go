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

// published holds the runtime status from which each pod's API status was last generated, so that a probe result can be published
// while the pod worker is busy. mu is held during status generation, because each status builds on the previous one.
type published struct {
	mu   sync.Mutex
	last map[types.UID]*cri.PodStatus
	// newSandbox marks the pods whose sandbox became ready after the runtime status in last.
	newSandbox map[types.UID]bool
}

func (s *published) forget(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.last, uid)
	delete(s.newSandbox, uid)
}

// handleProbe publishes a probe result immediately and wakes the pod worker to act on it.
func (e *Engine) handleProbe(u probe.Update) {
	pod, ok := e.pods.Get(u.UID)
	if !ok || e.pods.Rejected(u.UID) {
		return
	}
	pod = e.resizes.Allocated(pod)
	e.republish(pod, e.status.Set)
	e.workers.Update(podworker.Update{Type: podworker.Sync, Pod: pod})
}

// republish regenerates the pod's status from its last runtime status. It does nothing before the first status or after the final one.
func (e *Engine) republish(pod *v1.Pod, set func(*v1.Pod, v1.PodStatus)) {
	e.published.mu.Lock()
	defer e.published.mu.Unlock()
	rs := e.published.last[pod.UID]
	if rs == nil {
		return
	}
	in := e.statusInput(pod, rs, false)
	in.Completed = true // only a fresh runtime status can show whether the pod completed before its active deadline
	set(pod, status.Generate(in))
}

// podIP returns the address that probes and HTTP hooks connect to.
func (e *Engine) podIP(pod *v1.Pod, rs *cri.PodStatus) string {
	return podrules.PodIP(pod, rs.IPs, e.opts.Machine.HostIPs())
}
