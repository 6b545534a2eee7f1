// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// creation is a created container.
type creation struct {
	batch.Created
	// hostsErr is why the hosts file could not be rewritten. The container must then not start.
	hostsErr error
}

// create creates the next instance of the container. The host may start a first instance in the same round trip.
func (s *starter) create(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, ref string) (created creation, err error) {
	if newest != nil && newest.State == cri.ContainerCreated {
		// Remove the stale created instance: it occupies the next attempt number, and an in-flight call could still start it.
		if err := s.opts.Runtime.RemoveContainer(ctx, newest.ID); err != nil {
			return created, s.failed(ctx, c, reasonCreate, withoutID(err, newest.ID, c.Name))
		}
	}
	cfg, release, err := s.config.containerConfig(ctx, c, newest, ref)
	if err != nil {
		return created, s.failed(ctx, c, reasonConfig, timeoutAsUnavailable(err))
	}
	defer release()
	if err := ctx.Err(); err != nil {
		return created, err
	}
	if newest == nil && !s.syncer.loops.everStarted(s.pod.UID, c.Name) {
		created, err = s.createFirst(ctx, c, cfg)
	} else {
		created, err = s.createAgain(ctx, c, cfg)
	}
	if err != nil {
		if s.sandboxStopped(ctx, c, err) {
			err = errSandboxStopped
		}
		return created, s.failed(ctx, c, reasonCreate, err)
	}
	s.result.Acted = true
	s.opts.Resizer.Created(s.pod, c, created.ID)
	s.containerEvent(c, v1.EventTypeNormal, "Created", "Container created")
	if created.hostsErr != nil {
		s.syncer.unstarted.Set(s.pod.UID, created.ID)
		return created, s.failed(ctx, c, reasonConfig, timeoutAsUnavailable(created.hostsErr))
	}
	return created, nil
}

// createFirst creates the first instance of a container in a batch that also rewrites a stale hosts file and starts the container. If
// the host has omitted the start, createFirst rewrites the file itself.
func (s *starter) createFirst(ctx context.Context, c *v1.Container, cfg *runtimeapi.ContainerConfig) (created creation, err error) {
	request := batch.Creation{SandboxID: s.sandboxID, Sandbox: s.sandbox, Container: cfg}
	stale := s.config.hostsStale(c)
	if stale {
		request.HostsFile = []byte(s.hostsFile(s.ips))
	}
	created.Created, err = s.opts.Batches.CreateAndStart(context.WithoutCancel(ctx), s.pod.UID, request)
	if err == nil && stale && !created.StartCalled {
		_, created.hostsErr = s.config.writeHostsFile(ctx, c)
	}
	return created, err
}

// createAgain creates the instance for a restart. Its start is a separate call, because the backoff must count a start even if its
// response is lost. A stale hosts file is rewritten in place meanwhile, since the container cannot read it before it starts.
func (s *starter) createAgain(ctx context.Context, c *v1.Container, cfg *runtimeapi.ContainerConfig) (created creation, err error) {
	var writing sync.WaitGroup
	if s.config.hostsStale(c) {
		writing.Go(func() { _, created.hostsErr = s.config.writeHostsFile(ctx, c) })
	}
	created.ID, err = s.opts.Runtime.CreateContainer(context.WithoutCancel(ctx), s.sandboxID, cfg, s.sandbox)
	writing.Wait()
	return created, err
}
