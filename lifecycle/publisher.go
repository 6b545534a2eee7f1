// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"net/netip"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/exithook"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podsync"
	"github.com/tombolo-dev/tombolo/lifecycle/probe"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

// published holds the runtime status from which each pod's API status was last generated, so that a probe result can be published
// while the pod worker is busy. mu is held during status generation, because each status builds on the previous one.
type published struct {
	status *status.Manager
	clock  clock.WithTicker

	mu   sync.Mutex
	last map[types.UID]*cri.PodStatus
	// newSandbox marks the pods whose sandbox became ready after the runtime status in last.
	newSandbox map[types.UID]bool
}

// sandboxReady publishes the PodReadyToStartContainers condition without waiting for image pulls.
func (s *published) sandboxReady(pod *v1.Pod) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newSandbox[pod.UID] = true
	if last, ok := s.status.Get(pod.UID); ok {
		s.status.SetSoon(pod, status.WithSandbox(pod, last, s.clock.Now()))
	}
}

func (s *published) forget(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.last, uid)
	delete(s.newSandbox, uid)
}

// publisher generates a pod's API status from the state of the engine's components.
type publisher struct {
	*podView
	published *published
	status    *status.Manager
	sync      *podsync.Syncer
	probes    *probe.Manager
	exits     *exithook.Runner
	messages  *messages
	killer    *podKiller
	podIPs    *podIPs
	machine   Machine
	families  func() podrules.Families
	plugins   Plugins
	clock     clock.WithTicker
	metrics   *metrics
	// clockMayLag is Options.ClockMayLag.
	clockMayLag bool
}

// publish generates the pod's API status from its runtime status and passes it to the status manager.
func (p *publisher) publish(ctx context.Context, pod *v1.Pod, rs *cri.PodStatus, terminal bool) (v1.PodStatus, error) {
	return p.publishBy(ctx, p.status.Set, pod, rs, terminal)
}

// publishBy is publish with a choice of the status manager's setter.
func (p *publisher) publishBy(
	ctx context.Context, set func(*v1.Pod, v1.PodStatus), pod *v1.Pod, rs *cri.PodStatus, terminal bool,
) (v1.PodStatus, error) {
	rs = p.sync.Interpret(pod, rs)
	if err := p.messages.collect(ctx, pod, rs); err != nil {
		return v1.PodStatus{}, err
	}
	p.published.mu.Lock()
	defer p.published.mu.Unlock()
	delete(p.published.newSandbox, pod.UID)
	st := status.Generate(p.statusInput(pod, rs, terminal))
	p.published.last[pod.UID] = rs
	if terminal {
		delete(p.published.last, pod.UID)
	}
	if p.status.Phase(pod.UID) == v1.PodPending && st.Phase == v1.PodRunning {
		p.metrics.start.Observe(p.clock.Since(p.workers.FirstSeen(pod.UID)).Seconds())
	}
	set(pod, st)
	return st, nil
}

// republish regenerates the pod's status from its last runtime status. It does nothing before the first status or after the final one.
func (p *publisher) republish(pod *v1.Pod, set func(*v1.Pod, v1.PodStatus)) {
	p.published.mu.Lock()
	defer p.published.mu.Unlock()
	rs := p.published.last[pod.UID]
	if rs == nil {
		return
	}
	in := p.statusInput(pod, rs, false)
	in.Completed = true // only a fresh runtime status can show whether the pod completed before its active deadline
	set(pod, status.Generate(in))
}

// statusInput collects the inputs of status.Generate. The caller must hold p.published.mu.
func (p *publisher) statusInput(pod *v1.Pod, rs *cri.PodStatus, terminal bool) status.Input {
	in := status.Input{
		Probes:         p.probes,
		Starting:       func(cs *cri.ContainerStatus) bool { return p.sync.AwaitsPostStart(pod, cs) },
		Pod:            pod,
		Runtime:        rs,
		SandboxCreated: p.published.newSandbox[pod.UID],
		Terminal:       terminal,
		HostIPs:        p.machine.HostIPs(),
		Families:       p.families(),
		Now:            p.clock.Now(),
		AcceptIP:       func(ip netip.Addr) bool { return p.podIPs.accept(pod, ip) },
		Exited:         func(cs *cri.ContainerStatus) bool { return p.hasExited(pod.UID, cs.ID) },
		WaitingReason: func(container string) (string, string, bool) {
			return p.sync.WaitingReason(pod.UID, container)
		},
		TerminationMessage: func(cs *cri.ContainerStatus) string { return p.messages.byID.Get(pod.UID, cs.ID).text },
		Resize:             p.resizes.Conditions(pod.UID),
		Failure:            p.killer.failure(pod.UID),
		DeviceHealth:       func(c *v1.Container) ([]v1.ResourceStatus, bool) { return p.plugins.deviceHealth(pod, c) },
		Completed:          p.exits.Completed(pod, rs),
		Actuated: func(cs *cri.ContainerStatus) (v1.ResourceRequirements, bool) {
			return p.resizes.Actuated(pod, cs.ID)
		},
	}
	in.ClockUnknown = !p.machine.ClockOffsetKnown() // read first, so that the offset is not older than this result
	if offset := p.machine.ClockOffset(); offset <= 0 || !p.clockMayLag {
		in.ClockOffset = &offset
	}
	if cached, ok := p.status.Get(pod.UID); ok {
		in.Cached = &cached
	}
	if newest, ok := p.pods.Get(pod.UID); ok { // a readiness gate may have changed since the worker received the pod
		view := *pod
		view.Status = newest.Status
		in.Pod = &view
	}
	if actuated, ok := p.resizes.ActuatedPodResources(pod); ok {
		in.ActuatedPodResources = &actuated
	}
	return in
}

// hasExited reports whether the PLEG cache shows the container as exited.
func (p *publisher) hasExited(uid types.UID, id string) bool {
	now, err := p.pleg.Get(uid)
	return err == nil && slices.ContainsFunc(now.Containers, func(c cri.ContainerStatus) bool { return c.ID == id && c.State == cri.ContainerExited })
}
