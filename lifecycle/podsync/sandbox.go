// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"cmp"
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// classTimeout bounds a RuntimeClass lookup.
const classTimeout = 10 * time.Second

// ensureSandbox selects or creates the sandbox to start containers in.
func (p *pass) ensureSandbox(ctx context.Context) error {
	if !p.actions.starts() {
		return nil
	}
	if !p.cgroupReady {
		if err := p.widenCgroup(ctx); err != nil {
			return err
		}
	}
	cfg, err := p.sandboxConfig(ctx)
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

func (p *pass) sandboxConfig(ctx context.Context) (*runtimeapi.PodSandboxConfig, error) {
	if err := p.ensureIDs(ctx); err != nil {
		return nil, err
	}
	hostname, err := cri.SandboxHostname(p.pod, p.opts.ClusterDomain)
	if err != nil {
		return nil, err
	}
	in, err := p.dnsInput(ctx)
	if err != nil {
		return nil, err
	}
	dns, problems := cri.DNSConfig(in)
	if p.actions.CreateSandbox {
		for _, problem := range problems {
			p.event(v1.EventTypeWarning, problem.Reason, problem.Message)
			if problem.OfNode != "" {
				node := &v1.ObjectReference{Kind: "Node", Name: p.opts.Identity.Node}
				p.opts.Recorder.Event(node, v1.EventTypeWarning, problem.Reason, problem.OfNode)
			}
		}
	}
	cfg, err := cri.SandboxConfig(cri.SandboxInput{
		Pod: p.pod, Attempt: p.actions.Attempt, Identity: p.opts.Identity, PodLogsDir: p.facts.PodLogsDir,
		DNS: dns, Hostname: hostname, CgroupParent: p.sandboxCgroupParent(), IDs: p.ids,
	})
	if err != nil {
		return nil, err
	}
	security := cfg.GetLinux().GetSecurityContext()
	security.SupplementalGroups = append(security.SupplementalGroups, p.volumeGroups()...)
	return cfg, nil
}

// dnsInput reads the configured resolv.conf and adds the discovered cluster DNS only for a new sandbox, because the runtime writes
// the pod's resolv.conf once.
func (p *pass) dnsInput(ctx context.Context) (cri.DNSInput, error) {
	in := cri.DNSInput{Pod: p.pod, ClusterDNS: p.opts.ClusterDNS, ClusterDomain: p.opts.ClusterDomain, ResolvConf: p.facts.ResolvConf}
	in.NoResolvConf, in.HostIPs = p.opts.ResolvConf.None, p.hostIPs()
	if read := p.opts.ResolvConf.Read; read != nil && p.actions.CreateSandbox {
		var err error
		if in.ResolvConf, err = read(ctx); err != nil {
			return in, err
		}
	}
	spec, discover := &p.pod.Spec, p.opts.DiscoverDNS
	if spec.HostNetwork {
		if discover = nil; spec.DNSPolicy == v1.DNSClusterFirstWithHostNet {
			discover = p.opts.DiscoverHostDNS
		}
	}
	if discover == nil || !p.actions.CreateSandbox || spec.DNSPolicy == v1.DNSDefault || spec.DNSPolicy == v1.DNSNone {
		return in, nil
	}
	servers, domain, err := discover(ctx)
	if in.ClusterDomain = cmp.Or(in.ClusterDomain, domain); len(in.ClusterDNS) == 0 {
		in.ClusterDNS = servers
	}
	return in, err
}

// createSandbox creates a sandbox and verifies that it is ready.
func (p *pass) createSandbox(ctx context.Context) error {
	if err := p.ticket.acquire(ctx); err != nil {
		return err
	}
	defer p.ticket.release()
	p.metrics.startedPods.Inc()
	handler, err := p.runtimeHandler(ctx)
	if err != nil {
		if ctx.Err() == nil {
			p.sandboxFailed(err)
		}
		return err
	}
	p.beginPrefetch(ctx, p.firstToStart(), true)
	begin := p.opts.Clock.Now()
	batched, inspection := batch.WithRequest(ctx, p.opts.Identity, p.pod.UID, begin)
	id, err := p.opts.Runtime.RunSandbox(batched, p.sandbox, handler)
	p.metrics.ranSandbox(handler, p.opts.Clock.Since(begin), err)
	if err != nil {
		if !unreportable(ctx, err) {
			p.sandboxFailed(err)
		}
		return fmt.Errorf("running the sandbox: %w", err)
	}
	p.result.Acted = true
	p.sandboxID = id
	p.cgroups.sandboxes.set(p.pod.UID, sandboxUpdate{id, p.cgroup.Resources})
	status := inspection.Sandbox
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
	if p.opts.SandboxIPs != nil {
		p.opts.SandboxIPs(p.pod, p.ips)
	}
	if p.opts.SandboxReady != nil {
		p.opts.SandboxReady(p.pod)
	}
	return nil
}

// runtimeHandler returns the handler of the pod's RuntimeClass, or "" for the runtime's default.
func (p *pass) runtimeHandler(ctx context.Context) (string, error) {
	class := ptr.Deref(p.pod.Spec.RuntimeClassName, "")
	switch {
	case class == "":
		return "", nil
	case p.opts.RuntimeClasses == nil:
		return "", fmt.Errorf("failed to lookup RuntimeClass %s: RuntimeClasses are not available on this node", class)
	}
	timed, cancel := context.WithTimeout(ctx, classTimeout)
	defer cancel()
	return p.opts.RuntimeClasses.RuntimeHandler(timed, class)
}

func (p *pass) sandboxFailed(err error) {
	p.metrics.failedPods.Inc()
	p.event(v1.EventTypeWarning, "FailedCreatePodSandBox", fmt.Sprintf("Failed to create pod sandbox: %v", err))
}
