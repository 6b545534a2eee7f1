// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
	"github.com/tombolo-dev/tombolo/lifecycle/image"
)

// start starts the container and runs its postStart hook, or returns why the container is waiting.
func (p *pass) start(ctx context.Context, c *v1.Container, containerType string) error {
	newest := p.status.Newest(c.Name)
	ended := newestExited(p.status, c.Name)
	if containerType == typeInit && ended != nil && ended.SandboxID != p.sandboxID {
		ended = nil // a rerun in a new sandbox is not a crash restart
	}
	if newest != nil && newest.State == cri.ContainerCreated && p.loops.startRequested(p.pod.UID, c.Name, newest.ID) {
		ended = nil // this start already waited out its backoff and was counted
	}
	if p.adoptable(c, newest) {
		p.loops.tried(p.pod, c, ended)
		if err := p.adopt(ctx, c, newest.ID, containerType); err != nil {
			return err
		}
		return p.postStart(ctx, c, p.running(c, newest.ID), containerType)
	}
	if err := p.crashLoop(c, ended); err != nil {
		return err
	}
	p.metrics.started.WithLabelValues(containerType).Inc()
	id, err := p.createAndStart(ctx, c, newest, containerType)
	if id != "" || !unreportable(ctx, err) {
		p.loops.tried(p.pod, c, ended)
	}
	if err != nil {
		return err
	}
	return p.postStart(ctx, c, p.running(c, id), containerType)
}

// running synthesizes the status of a container that was just started.
func (p *pass) running(c *v1.Container, id string) *cri.ContainerStatus {
	return &cri.ContainerStatus{
		ID: id, Name: c.Name, SandboxID: p.sandboxID, State: cri.ContainerRunning, Hash: cri.ContainerHash(c),
	}
}

// createAndStart pulls the image, then creates and starts the container; a new pod acquires a start slot after the pull. The
// container ID is returned with an error if StartContainer was called and the container was not removed.
func (p *pass) createAndStart(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, containerType string) (string, error) {
	p.awaitPrefetch(ctx, c)
	ref, err := p.ensureImage(ctx, c, newest, p.ahead.image)
	if err != nil {
		return "", p.imageFailed(ctx, c, containerType, err)
	}
	if err := p.ensureImageVolumes(ctx, c); err != nil {
		return "", p.imageFailed(ctx, c, containerType, err)
	}
	if err := p.prefetchEnv(ctx, c); err != nil {
		return "", p.failed(ctx, c, containerType, reasonConfig, err)
	}
	if await := p.opts.AwaitNetwork; await != nil && !p.pod.Spec.HostNetwork {
		if err := await(ctx, p.pod.UID, p.ips); err != nil {
			return "", p.failed(ctx, c, containerType, reasonConfig, err)
		}
	}
	if err := p.ticket.acquire(ctx); err != nil {
		return "", err
	}
	defer p.ticket.release()
	id, err := p.create(ctx, c, newest, ref, containerType)
	if err != nil {
		return "", err
	}
	if err := ctx.Err(); err != nil {
		p.unstarted.set(p.pod.UID, id)
		return "", err
	}
	if err := p.startCreated(ctx, c, id); err != nil {
		if p.sandboxStopped(ctx, c, err) {
			p.removeUnstarted(ctx, id)
			return "", p.failed(ctx, c, containerType, reasonRun, errSandboxStopped)
		}
		return id, p.failed(ctx, c, containerType, reasonRun, withoutID(err, id, c.Name))
	}
	return id, nil
}

// ensureImage returns the image to create a container from. previous is its newest instance; it and found may be nil.
func (p *pass) ensureImage(ctx context.Context, c *v1.Container, previous *cri.ContainerStatus, found *image.Found) (string, error) {
	if p.opts.ReuseImages && previous != nil && previous.ImageRef != "" && previous.Hash == cri.ContainerHash(c) {
		return previous.ImageRef, nil
	}
	if p.opts.ReuseImages && c.ImagePullPolicy != v1.PullNever {
		c = &v1.Container{Name: c.Name, Image: c.Image, ImagePullPolicy: v1.PullIfNotPresent}
	}
	if images, ok := p.opts.Images.(imageFinder); ok && found != nil {
		return images.EnsureFound(ctx, p.pod, c, p.sandbox, found)
	}
	return p.opts.Images.EnsureImage(ctx, p.pod, c, p.sandbox)
}

// adopt starts a container that was created but not started because the node process or the link failed in between. A failed
// start causes no event: the interrupted start may have completed on the host, which the next relist shows.
func (p *pass) adopt(ctx context.Context, c *v1.Container, id, containerType string) error {
	if cri.NeedsHostsFile(p.pod, c, p.ips) { // the write that accompanied the creation may have failed
		if _, err := p.writeHostsFile(ctx, c); err != nil {
			return p.failed(ctx, c, containerType, reasonConfig, timeoutAsUnavailable(err))
		}
	}
	if err := p.startCreated(ctx, c, id); err != nil {
		return fmt.Errorf("starting previously created container %q: %w", c.Name, err)
	}
	return nil
}

// startCreated starts a container. It ignores cancellation, so that a subsequent termination sees the container running.
func (p *pass) startCreated(ctx context.Context, c *v1.Container, id string) error {
	p.result.Acted = true
	p.unstarted.forget(p.pod.UID)
	p.loops.started(p.pod.UID, c.Name, id)
	if c == p.lastToStart() && postStartOf(c) == nil {
		ctx, p.inspection = batch.WithRequest(ctx, p.opts.Identity, p.pod.UID, p.opts.Clock.Now())
	}
	if err := p.opts.Runtime.StartContainer(context.WithoutCancel(ctx), id); err != nil {
		return err
	}
	p.containerEvent(c, v1.EventTypeNormal, "Started", "Container started")
	p.reasons.clear(p.pod.UID, c.Name)
	return nil
}

// lastToStart returns the init or regular container that this sync starts last, or nil. No step of the sync follows its start.
func (p *pass) lastToStart() *v1.Container {
	switch a := &p.actions; {
	case len(a.ToStart) > 0:
		return &p.pod.Spec.Containers[a.ToStart[len(a.ToStart)-1]]
	case len(a.InitToStart) > 0:
		return &p.pod.Spec.InitContainers[a.InitToStart[len(a.InitToStart)-1]]
	default:
		return nil
	}
}

// adoptable reports whether the newest instance was created from the current spec in the current sandbox and only needs a start.
func (p *pass) adoptable(c *v1.Container, newest *cri.ContainerStatus) bool {
	return newest != nil && newest.State == cri.ContainerCreated && newest.SandboxID == p.sandboxID &&
		newest.Hash == cri.ContainerHash(c)
}

// crashLoop returns a CrashLoopBackOff error if the container's restart backoff has not elapsed.
func (p *pass) crashLoop(c *v1.Container, ended *cri.ContainerStatus) error {
	until, delay, ok := p.loops.admit(p.pod, c, ended)
	if ok {
		return nil
	}
	pod := fullName(p.pod)
	p.containerEvent(c, v1.EventTypeWarning, "BackOff", fmt.Sprintf("Back-off restarting failed container %s in pod %s", c.Name, pod))
	return p.setWaiting(c, waiting{
		reason:  reasonCrashLoop,
		message: fmt.Sprintf("back-off %s restarting failed container=%s pod=%s", delay, c.Name, pod),
	}, &retryError{until: until, why: "back-off"})
}

// fullName formats a pod's name as in kubelet messages.
func fullName(pod *v1.Pod) string { return fmt.Sprintf("%s_%s(%s)", pod.Name, pod.Namespace, pod.UID) }
