// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/host"
	"github.com/tombolo-dev/tombolo/lifecycle/podenv"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// create creates the next instance of the container and returns its ID.
func (p *pass) create(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, ref, containerType string) (string, error) {
	if newest != nil && newest.State == cri.ContainerCreated {
		// Remove the stale created instance: it occupies the next attempt number, and an in-flight call could still start it.
		if err := p.opts.Runtime.RemoveContainer(ctx, newest.ID); err != nil {
			return "", p.failed(ctx, c, containerType, reasonCreate, withoutID(err, newest.ID, c.Name))
		}
	}
	cfg, err := p.containerConfig(ctx, c, newest, ref)
	if err != nil {
		return "", p.failed(ctx, c, containerType, reasonConfig, timeoutAsUnavailable(err))
	}
	if err := ctx.Err(); err != nil {
		return "", err
	}
	var hosts sync.WaitGroup
	var hostsErr error
	if p.hostsStale(c) { // the file is updated in place, and the container cannot read it before it starts
		hosts.Go(func() { _, hostsErr = p.writeHostsFile(ctx, c) })
	}
	id, err := p.opts.Runtime.CreateContainer(context.WithoutCancel(ctx), p.sandboxID, cfg, p.sandbox)
	hosts.Wait()
	if err != nil {
		if p.sandboxStopped(ctx, c, err) {
			err = errSandboxStopped
		}
		return "", p.failed(ctx, c, containerType, reasonCreate, err)
	}
	p.result.Acted = true
	if p.opts.Resizer != nil {
		p.opts.Resizer.Created(p.pod, c, id)
	}
	p.containerEvent(c, v1.EventTypeNormal, "Created", "Container created")
	if hostsErr != nil {
		p.unstarted.set(p.pod.UID, id)
		return "", p.failed(ctx, c, containerType, reasonConfig, timeoutAsUnavailable(hostsErr))
	}
	return id, nil
}

func (p *pass) containerConfig(
	ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, imageRef string,
) (*runtimeapi.ContainerConfig, error) {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	number, err := p.restartNumber(timed, c, newest)
	if err != nil {
		return nil, err
	}
	in, err := p.containerInput(timed, c, number, imageRef)
	if err != nil {
		return nil, err
	}
	config, err := cri.ContainerConfig(in)
	if err != nil {
		return nil, err
	}
	return config, p.addDevices(timed, c, config)
}

func (p *pass) containerInput(ctx context.Context, c *v1.Container, number int32, imageRef string) (cri.ContainerInput, error) {
	env, err := p.environment(ctx, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	recursive, err := p.recursiveReadOnly(ctx, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	mountInput := volume.MountInput{
		Pod: p.pod, Container: c, RestartCount: number, Env: env.Env, Images: p.images, WholeImages: p.ignoresImageSubPath(), RecursiveReadOnly: recursive,
	}
	if number == p.ahead.restartCount {
		mountInput.TerminationLog = p.ahead.terminationLog
	}
	mounts, err := p.opts.Volumes.Mounts(ctx, mountInput)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	mounts, err = p.withHostsFile(ctx, c, mounts)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	devices, err := p.opts.Volumes.Devices(p.pod, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	target, err := targetOf(p.pod, p.status, c.Name)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	image, err := p.imageUser(ctx, c, imageRef)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	profiles, err := p.seccompDir(ctx, c)
	if err != nil {
		return cri.ContainerInput{}, err
	}
	return cri.ContainerInput{
		Pod: p.pod, Container: c, RestartCount: number, ImageRef: imageRef, Image: image,
		Env: env.Env, Command: env.Command, Args: env.Args, Mounts: mounts, Devices: devices, Identity: p.opts.Identity, TargetID: target,
		NodeMemoryBytes: p.facts.MemoryBytes, NodeCPUIDs: max(p.facts.CPUs, p.facts.CPUIDs), CgroupVersion: p.facts.CgroupVersion,
		HugePageSizes: hugePageSizes(p.facts), IDs: p.ids, SeccompDir: profiles, VolumeGroups: p.volumeGroups(),
		Swap: cri.Swap{Bytes: p.facts.SwapBytes, Control: p.facts.SwapControl, Limited: p.opts.LimitedSwap},
	}, nil
}

func hugePageSizes(facts *host.Facts) []int64 {
	var out []int64
	for _, pages := range facts.HugePages {
		out = append(out, int64(min(pages.PageBytes, math.MaxInt64)))
	}
	return out
}

// prefetchEnv waits for the objects that the container's environment refers to, so that the pod does not wait for them while it
// holds a start slot. The environment is resolved again when the container is created.
func (p *pass) prefetchEnv(ctx context.Context, c *v1.Container) error {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	_, err := p.environment(timed, c)
	return err
}

// environment resolves the container's environment variables, command and arguments from the current state.
func (p *pass) environment(ctx context.Context, c *v1.Container) (*podenv.Output, error) {
	in := podenv.Input{Pod: p.pod, Container: c, Objects: p.opts.Objects, Files: p.opts.Volumes, HostIPs: p.hostIPs()}
	in.PodIPs = podrules.PodIPs(p.pod, p.ips, in.HostIPs)
	in.Node = p.node()
	out, err := podenv.Resolve(ctx, in)
	var hostErr *podenv.HostError
	if err != nil && ctx.Err() == nil && !errors.As(err, &hostErr) {
		return nil, &referenceError{err}
	}
	return out, err
}

// targetOf returns the ID of the named ephemeral container's target container, or "" if it has no target.
func targetOf(pod *v1.Pod, status *cri.PodStatus, name string) (string, error) {
	for i := range pod.Spec.EphemeralContainers {
		ec := &pod.Spec.EphemeralContainers[i]
		if ec.Name != name || ec.TargetContainerName == "" {
			continue
		}
		target := status.Newest(ec.TargetContainerName)
		if target == nil {
			return "", fmt.Errorf("unable to find target container %s", ec.TargetContainerName)
		}
		return target.ID, nil
	}
	return "", nil
}

// restartNumber returns the restart count for the next instance of the container.
func (p *pass) restartNumber(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus) (int32, error) {
	published := p.publishedRestarts(c)
	logs := ptr.Deref(p.ahead.loggedRestarts, 0)
	if p.ahead.loggedRestarts == nil && logsNeeded(newest, published) {
		var err error
		if logs, err = p.opts.Logs.RestartCount(ctx, p.hostPod(), c.Name); err != nil {
			return 0, fmt.Errorf("listing log files of container %q: %w", c.Name, err)
		}
	}
	return restartNumber(newest, published, logs), nil
}

func (p *pass) publishedRestarts(c *v1.Container) int32 {
	var cached v1.PodStatus
	if p.opts.Status != nil {
		cached, _ = p.opts.Status(p.pod.UID)
	}
	return publishedRestarts(p.pod, cached, c.Name)
}

// imageUser returns the image's status if runAsUser is unset. The image's user must be passed explicitly: the runtime's default
// would also apply the image's group, which a container gets only if the pod requests it.
func (p *pass) imageUser(ctx context.Context, c *v1.Container, ref string) (*runtimeapi.Image, error) {
	own, podContext := ptr.Deref(c.SecurityContext, v1.SecurityContext{}), ptr.Deref(p.pod.Spec.SecurityContext, v1.PodSecurityContext{})
	if own.RunAsUser != nil || podContext.RunAsUser != nil {
		return nil, nil
	}
	if status := p.ahead.image.Status(ref); status != nil {
		return status, nil
	}
	return p.opts.Runtime.ImageStatus(ctx, ref)
}
