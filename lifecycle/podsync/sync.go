// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/podref"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// hostTimeout bounds every host request except volume setup. It matches the kubelet's runtimeRequestTimeout.
const hostTimeout = cri.DefaultTimeout

// pass holds the state of one sync of one pod.
type pass struct {
	*Syncer
	pod     *v1.Pod
	status  *cri.PodStatus
	actions Actions
	facts   *host.Facts
	// sandboxID and sandbox identify the sandbox to start containers in. ensureSandbox sets them.
	sandboxID string
	sandbox   *runtimeapi.PodSandboxConfig
	// sandboxStillReady records that sandboxStopped already timed out during this sync.
	sandboxStillReady bool
	// cgroup is the desired pod cgroup. cgroupParent is its name, or "" if Tombolo does not manage the pod's cgroup.
	cgroup       host.PodCgroup
	cgroupParent string
	// ids is the ID mapping of the pod's user namespace, or nil if the pod uses the host's.
	ids *runtimeapi.IDMapping
	// images and imageErrs hold the pull results of image volumes, by volume name.
	images    map[string]string
	imageErrs map[string]error
	// ips are the pod IPs of the current sandbox.
	ips []string
	// ticket is the pod's handle on the start limiter, or nil if the pod has run before.
	ticket *ticket
	// cgroupReady is set if the pod cgroup was created together with the volumes.
	cgroupReady bool
	// prefetch is in flight, or nil. ahead holds its results for the container that is being created.
	prefetch *prefetch
	ahead    prefetched
	// inspection was requested with the last action of this sync, or is nil.
	inspection *batch.Request
	result     Result
}

// Sync reconciles the pod with its spec. status must have been taken after the previous call for this pod returned.
func (s *Syncer) Sync(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) Result {
	if status == nil {
		status = &cri.PodStatus{UID: pod.UID, Name: pod.Name, Namespace: pod.Namespace}
	}
	s.hooks.retain(pod.UID, status)
	s.interrupted.retain(pod.UID, status)
	in := s.input(pod, status)
	p := &pass{Syncer: s, pod: pod, status: status, ips: status.IPs, actions: computeActions(in)}
	if s.opts.Cgroups != nil {
		p.cgroup = cgroupFor(pod, s.opts.MaxPIDs)
	}
	defer p.endPrefetch()
	if in.isNew() {
		p.ticket = s.startLimiter.newTicket()
		defer p.ticket.release()
	}
	for _, step := range []func(context.Context) error{
		p.prepareDevices, p.prepare, p.kill, p.restartAll, p.prune, p.ensureSandbox, p.resize, p.awaitHooks, p.startEphemeral, p.startInit, p.startRegular,
	} {
		if err := ctx.Err(); err != nil {
			p.result.add(err)
			break
		}
		if err := step(ctx); err != nil {
			p.result.add(err)
			break
		}
	}
	if p.result.Err == nil {
		p.result.Inspection = p.inspection
	}
	return p.result
}

func (s *Syncer) input(pod *v1.Pod, status *cri.PodStatus) Input {
	in := Input{
		Pod: pod, Status: status, Probes: s.opts.Probes,
		AwaitsPostStart: func(cs *cri.ContainerStatus) bool { return s.AwaitsPostStart(pod, cs) },
		Killing:         func(id string) KillReason { return s.opts.Killer.Killing(pod.UID, id) },
		StartedBefore:   func(container string) bool { return s.loops.everStarted(pod.UID, container) },
	}
	if s.opts.Status != nil {
		known, _ := s.opts.Status(pod.UID)
		in.Known = slices.Concat(known.InitContainerStatuses, known.ContainerStatuses, known.EphemeralContainerStatuses)
	}
	if s.opts.Resizer != nil {
		in.ResizeRestarts = func(c *v1.Container, cs *cri.ContainerStatus) bool { return s.opts.Resizer.Restarts(pod, c, cs) }
	}
	return in
}

// kill stops containers in parallel, because one that was signaled before a link outage has no grace time left to wait for others.
func (p *pass) kill(ctx context.Context) error {
	if p.actions.KillPod {
		return p.killPod(ctx)
	}
	errs := make([]error, len(p.actions.ToKill))
	var wg sync.WaitGroup
	for i, k := range p.actions.ToKill {
		wg.Go(func() { errs[i] = p.callKiller(ctx, k) })
	}
	wg.Wait()
	p.result.Acted = p.result.Acted || len(errs) > 0
	return errors.Join(errs...)
}

func (p *pass) killOne(ctx context.Context, k ContainerKill) error {
	if err := p.callKiller(ctx, k); err != nil {
		return err
	}
	p.result.Acted = true
	return nil
}

func (p *pass) callKiller(ctx context.Context, k ContainerKill) error {
	return p.opts.Killer.KillContainer(ctx, termination.ContainerKill{
		Pod: p.pod, Container: k.Container, PodIP: p.podIP(), Why: k.Reason, Message: k.Message, NoGrace: k.Reason == KillRestartAll,
		Notice: p.Interrupts(p.pod),
	})
}

func (p *pass) killPod(ctx context.Context) error {
	if p.actions.CreateSandbox {
		p.event(v1.EventTypeNormal, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.")
	}
	if err := p.opts.Killer.KillPod(ctx, termination.Request{Pod: p.pod, Status: p.status, Notice: p.Interrupts(p.pod)}); err != nil {
		return err
	}
	p.result.Acted = p.result.Acted || anyMayRun(p.status) || p.status.ReadySandbox() != nil
	return nil
}

// startEphemeral starts ephemeral containers. A failure does not block other containers.
func (p *pass) startEphemeral(ctx context.Context) error {
	for _, i := range p.actions.EphemeralToStart {
		if err := ctx.Err(); err != nil {
			return err
		}
		p.result.add(p.start(ctx, podrules.AsContainer(&p.pod.Spec.EphemeralContainers[i]), typeEphemeral))
	}
	return nil
}

// startInit starts init containers and sidecars in order, and stops at the first non-sidecar that fails to start.
func (p *pass) startInit(ctx context.Context) error {
	for _, i := range p.actions.InitToStart {
		if err := ctx.Err(); err != nil {
			return err
		}
		c := &p.pod.Spec.InitContainers[i]
		err := p.start(ctx, c, typeInit)
		if err != nil && !podrules.IsSidecar(c) {
			return err
		}
		p.result.add(err)
	}
	return nil
}

// startRegular starts regular containers. A failure does not block other containers.
func (p *pass) startRegular(ctx context.Context) error {
	for _, i := range p.actions.ToStart {
		if err := ctx.Err(); err != nil {
			return err
		}
		p.result.add(p.start(ctx, &p.pod.Spec.Containers[i], typeRegular))
	}
	return nil
}

func (p *pass) event(eventType, reason, message string) {
	p.opts.Recorder.Event(podref.Pod(p.pod), eventType, reason, message)
}

func (p *pass) containerEvent(c *v1.Container, eventType, reason, message string) {
	p.opts.Recorder.Event(podref.Container(p.pod, c.Name), eventType, reason, message)
}

func (p *pass) hostPod() host.Pod {
	return host.Pod{UID: p.pod.UID, Namespace: p.pod.Namespace, Name: p.pod.Name}
}
