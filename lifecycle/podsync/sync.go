// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// hostTimeout bounds every host request except volume setup. It matches the kubelet's runtimeRequestTimeout.
const hostTimeout = cri.DefaultTimeout

// pass runs the steps of one sync of one pod.
type pass struct {
	*scope
	syncer   *Syncer
	cgroup   *cgroupSync
	config   *configBuilder
	prefetch *prefetcher
	starter  *starter
	// ticket is the pod's handle on the start limiter, or nil if the pod has run before.
	ticket *ticket
	result *Result
	// cgroupReady is set if the pod cgroup was created together with the volumes.
	cgroupReady bool
}

func (s *Syncer) newPass(sc *scope, t *ticket) *pass {
	cgroup := &cgroupSync{scope: sc, cache: &s.cgroups}
	if s.opts.Cgroups != nil {
		cgroup.desired = cgroupFor(sc.pod, s.opts.Settings.MaxPIDs)
	}
	config, prefetch, result := newConfigBuilder(sc), s.newPrefetcher(sc), &Result{}
	starter := &starter{scope: sc, syncer: s, config: config, images: config.images, prefetch: prefetch, ticket: t, result: result}
	return &pass{scope: sc, syncer: s, cgroup: cgroup, config: config, prefetch: prefetch, starter: starter, ticket: t, result: result}
}

// Sync reconciles the pod with its spec. status must have been taken after the previous call for this pod returned.
func (s *Syncer) Sync(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) Result {
	s.hooks.Retain(pod.UID, status)
	s.interrupted.Retain(pod.UID, status)
	s.startEnds.Retain(pod.UID, status)
	in := s.input(pod, status)
	var t *ticket
	if in.isNew() {
		t = s.startLimiter.newTicket()
	}
	p := s.newPass(&scope{opts: &s.opts, configs: s.configs, pod: pod, status: status, ips: status.IPs, actions: computeActions(in)}, t)
	defer p.prefetch.finish()
	defer t.release()
	for _, step := range []func(context.Context) error{
		p.prepareDevices, p.prepare, p.kill, p.restartAll, p.prune, p.ensureSandbox, p.resize,
		p.starter.awaitHooks, p.startEphemeral, p.startInit, p.startRegular,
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
		p.result.Inspection = p.starter.inspection
	}
	return *p.result
}

func (s *Syncer) input(pod *v1.Pod, status *cri.PodStatus) Input {
	known, _ := s.opts.Status(pod.UID)
	return Input{
		Pod: pod, Status: status, Probes: s.opts.Probes,
		Known:           slices.Concat(known.InitContainerStatuses, known.ContainerStatuses, known.EphemeralContainerStatuses),
		AwaitsPostStart: func(cs *cri.ContainerStatus) bool { return s.AwaitsPostStart(pod, cs) },
		Killing:         func(id string) termination.KillReason { return s.opts.Killer.Killing(pod.UID, id) },
		StartedBefore:   func(container string) bool { return s.loops.everStarted(pod.UID, container) },
		ResizeRestarts:  func(c *v1.Container, cs *cri.ContainerStatus) bool { return s.opts.Resizer.Restarts(pod, c, cs) },
	}
}

// kill stops containers in parallel, so that a slow one does not delay the restart of the others.
func (p *pass) kill(ctx context.Context) error {
	if p.actions.KillPod {
		return p.killPod(ctx)
	}
	errs := make([]error, len(p.actions.ToKill))
	var wg sync.WaitGroup
	for i, k := range p.actions.ToKill {
		wg.Go(func() { errs[i] = p.syncer.killContainer(ctx, p.pod, p.podIP(), k) })
	}
	wg.Wait()
	p.result.Acted = p.result.Acted || len(errs) > 0
	err := errors.Join(errs...)
	p.reportKillError(ctx, err)
	return err
}

// reportKillError records the kubelet's event for a container or sandbox that cannot be stopped or removed.
func (p *pass) reportKillError(ctx context.Context, err error) {
	if err != nil && !unreportable(ctx, err) {
		p.event(v1.EventTypeWarning, "FailedKillPod", fmt.Sprintf("error killing pod: %v", err))
	}
}

func (s *Syncer) killContainer(ctx context.Context, pod *v1.Pod, podIP string, k ContainerKill) error {
	return s.opts.Killer.KillContainer(ctx, termination.ContainerKill{
		Pod: pod, Container: k.Container, PodIP: podIP, Why: k.Reason, Message: k.Message, NoGrace: k.Reason == KillRestartAll,
		Notice: s.Interrupts(pod),
	})
}

func (p *pass) killPod(ctx context.Context) error {
	if p.actions.CreateSandbox {
		p.event(v1.EventTypeNormal, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.")
	}
	if err := p.opts.Killer.KillPod(ctx, termination.Request{
		Pod:    p.pod,
		Status: p.status,
		Notice: p.syncer.Interrupts(p.pod),
	}); err != nil {
		p.reportKillError(ctx, err)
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
		p.result.add(p.starter.start(ctx, podrules.AsContainer(&p.pod.Spec.EphemeralContainers[i])))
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
		err := p.starter.start(ctx, c)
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
		p.result.add(p.starter.start(ctx, &p.pod.Spec.Containers[i]))
	}
	return nil
}
