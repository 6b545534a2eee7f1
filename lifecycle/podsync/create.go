// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/internal/protocol/batch"
)

// create creates the next instance of the container and returns its ID.
func (s *starter) create(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus, ref, containerType string) (string, error) {
	if newest != nil && newest.State == cri.ContainerCreated {
		// Remove the stale created instance: it occupies the next attempt number, and an in-flight call could still start it.
		if err := s.opts.Runtime.RemoveContainer(ctx, newest.ID); err != nil {
			return "", s.failed(ctx, c, containerType, reasonCreate, withoutID(err, newest.ID, c.Name))
		}
	}
	cfg, err := s.config.containerConfig(ctx, c, newest, ref)
	if err != nil {
		return "", s.failed(ctx, c, containerType, reasonConfig, timeoutAsUnavailable(err))
	}
	if err := ctx.Err(); err != nil {
		return "", err
	}
	awaitHosts := s.updateHostsFile(ctx, c)
	id, err := s.opts.Runtime.CreateContainer(context.WithoutCancel(ctx), s.sandboxID, cfg, s.sandbox)
	hostsErr := awaitHosts(err == nil)
	if err != nil {
		if s.sandboxStopped(ctx, c, err) {
			err = errSandboxStopped
		}
		return "", s.failed(ctx, c, containerType, reasonCreate, err)
	}
	s.result.Acted = true
	if s.opts.Resizer != nil {
		s.opts.Resizer.Created(s.pod, c, id)
	}
	s.containerEvent(c, v1.EventTypeNormal, "Created", "Container created")
	if hostsErr != nil {
		s.syncer.unstarted.Set(s.pod.UID, id)
		return "", s.failed(ctx, c, containerType, reasonConfig, timeoutAsUnavailable(hostsErr))
	}
	return id, nil
}

// updateHostsFile rewrites a stale hosts file in the round trip of the container's creation, after which the caller must call await. The
// file is updated in place, and the container cannot read it before it starts.
func (s *starter) updateHostsFile(ctx context.Context, c *v1.Container) (await func(created bool) error) {
	if !s.config.hostsStale(c) {
		return func(bool) error { return nil }
	}
	var err error
	if request := batch.RequestOf(ctx); request != nil {
		request.HostsFile = []byte(s.hostsFile(s.ips))
		return func(created bool) error {
			if created && !request.Started {
				_, err = s.config.writeHostsFile(ctx, c)
			}
			return err
		}
	}
	var writing sync.WaitGroup
	writing.Go(func() { _, err = s.config.writeHostsFile(ctx, c) })
	return func(bool) error {
		writing.Wait()
		return err
	}
}
