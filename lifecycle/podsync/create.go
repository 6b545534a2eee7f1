// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"sync"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/cri"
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
	var hosts sync.WaitGroup
	var hostsErr error
	if s.config.hostsStale(c) { // the file is updated in place, and the container cannot read it before it starts
		hosts.Go(func() { _, hostsErr = s.config.writeHostsFile(ctx, c) })
	}
	id, err := s.opts.Runtime.CreateContainer(context.WithoutCancel(ctx), s.sandboxID, cfg, s.sandbox)
	hosts.Wait()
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
