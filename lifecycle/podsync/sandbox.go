// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// classTimeout bounds a RuntimeClass lookup.
const classTimeout = 10 * time.Second

// ensureSandbox selects or creates the sandbox to start containers in.
func (p *pass) ensureSandbox(ctx context.Context) error {
	if !p.actions.starts() {
		return nil
	}
	if !p.cgroupReady {
		if err := p.cgroup.widen(ctx); err != nil {
			return err
		}
	}
	cfg, err := p.config.sandboxConfig(ctx, p.cgroup.parent)
	if err != nil {
		if !unreportable(ctx, err) {
			p.sandboxFailed(err)
		}
		return fmt.Errorf("configuring the sandbox: %w", err)
	}
	p.sandbox, p.sandboxID = cfg, p.actions.SandboxID
	if p.actions.CreateSandbox {
		return p.createSandbox(ctx)
	}
	return nil
}

// createSandbox creates a sandbox and verifies that it is ready.
func (p *pass) createSandbox(ctx context.Context) error {
	if err := p.ticket.acquire(ctx); err != nil {
		return err
	}
	defer p.ticket.release()
	p.syncer.metrics.startedPods.Inc()
	handler, err := p.runtimeHandler(ctx)
	if err != nil {
		if ctx.Err() == nil {
			p.sandboxFailed(err)
		}
		return err
	}
	p.prefetch.begin(ctx, toStartInNewSandbox(p.pod, p.status, &p.actions), true)
	begin := p.opts.Clock.Now()
	sandbox, err := p.opts.Batches.RunSandboxAndInspect(ctx, p.pod.UID, p.sandbox, handler)
	p.syncer.metrics.ranSandbox(handler, p.opts.Clock.Since(begin), err)
	if err != nil {
		if !unreportable(ctx, err) {
			p.sandboxFailed(err)
		}
		return fmt.Errorf("running the sandbox: %w", err)
	}
	id, status := sandbox.ID, sandbox.Status
	p.result.Acted = true
	p.sandboxID = id
	p.cgroup.sandboxCreated(id)
	if status == nil {
		status, err = p.opts.Runtime.SandboxStatus(ctx, id)
	}
	if err == nil && status.GetState() != runtimeapi.PodSandboxState_SANDBOX_READY {
		err = fmt.Errorf("sandbox %q stopped immediately after creation", id)
	}
	if err != nil {
		if !unreportable(ctx, err) {
			p.event(v1.EventTypeWarning, "FailedPodSandBoxStatus", fmt.Sprintf("Unable to get pod sandbox status: %v", err))
		}
		return fmt.Errorf("inspecting the new sandbox: %w", err)
	}
	p.ips = cri.SandboxFacts(status).IPs
	p.opts.SandboxIPs(p.pod, p.ips)
	p.opts.SandboxReady(p.pod)
	return nil
}

func (p *pass) sandboxFailed(err error) {
	p.syncer.metrics.failedPods.Inc()
	p.event(v1.EventTypeWarning, "FailedCreatePodSandBox", fmt.Sprintf("Failed to create pod sandbox: %v", err))
}
