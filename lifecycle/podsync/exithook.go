// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/budget"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// ExitHookConfig returns the config of a container that runs command after c has exited, and the config of the pod's newest
// sandbox, in which to create it. The hook container uses the exited instance's image and c's environment, mounts, resources and
// security context. It has no ports, TTY or termination message. ExitHookConfig sets up the pod's volumes if needed. An error
// is either a problem with the pod or Unavailable. After a success, the caller calls release when the runtime has the config.
func (s *Syncer) ExitHookConfig(
	ctx context.Context, pod *v1.Pod, status *cri.PodStatus, c *v1.Container, instance *cri.ContainerStatus, command []string,
) (config *runtimeapi.ContainerConfig, sandbox *runtimeapi.PodSandboxConfig, release func(), err error) {
	b := newConfigBuilder(&scope{opts: &s.opts, configs: s.configs, pod: pod, status: status, ips: status.IPs, facts: s.opts.Facts()})
	if b.facts == nil {
		return nil, nil, nil, errNoFacts
	}
	if len(status.Sandboxes) > 0 {
		b.actions.Attempt = status.Sandboxes[0].Attempt
	}
	prepared, cancel := context.WithTimeout(ctx, volume.Timeout)
	defer cancel()
	if err := s.opts.Volumes.Prepare(prepared, pod, false); err != nil {
		return nil, nil, nil, fmt.Errorf("preparing volumes: %w", err)
	}
	sandbox, err = b.sandboxConfig(prepared, "")
	if err != nil {
		return nil, nil, nil, err
	}
	b.sandbox = sandbox
	if err := b.images.ensureVolumes(ctx, c); err != nil {
		return nil, nil, nil, err
	}
	timed, cancelTimed := context.WithTimeout(ctx, hostTimeout)
	defer cancelTimed()
	if err := s.opts.Volumes.EnsureShares(timed, pod, c); err != nil {
		return nil, nil, nil, err
	}
	release, err = s.configs.Build(timed, podenv.Limit, func(meter *budget.Meter) error {
		in, err := b.containerInput(timed, meter, exitHookOf(c), 0, instance.ImageRef)
		if err != nil {
			return err
		}
		in.ExitHook, in.Command, in.Args = true, command, nil
		config, err = cri.ContainerConfig(in)
		return err
	})
	return config, sandbox, release, err
}

// exitHookOf returns a copy of the container without the fields that do not apply to its exit hook.
func exitHookOf(c *v1.Container) *v1.Container {
	hook := c.DeepCopy()
	hook.Lifecycle, hook.Ports, hook.TerminationMessagePath = nil, nil, ""
	hook.Stdin, hook.StdinOnce, hook.TTY = false, false, false
	return hook
}
