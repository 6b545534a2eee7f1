// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// The event for a start that is repeated although its command may have run.
const (
	reasonStartInterrupted  = "StartInterrupted"
	messageStartInterrupted = "containerd stopped during the start of the container, so its command may have run. Restarting the container."
)

// startBegun reports whether the runtime has begun a start of an instance that it lists as created. containerd stores nothing of a start
// until that has ended, but creates the log file before it runs the command.
func (s *starter) startBegun(ctx context.Context, c *v1.Container, newest *cri.ContainerStatus) (bool, error) {
	if newest == nil || newest.State != cri.ContainerCreated {
		return false, nil
	}
	logs, err := s.config.loggedRestarts(ctx, c)
	return logs > newest.RestartCount, err
}

// awaitBegunStart returns nil if a start that has begun can no longer complete, so that replacing the instance stops no container (I3).
// CRI does not show a start in flight, so unless the host has reported its end, the start's timeout must pass.
func (s *starter) awaitBegunStart(ctx context.Context, id string) error {
	now := s.opts.Clock.Now()
	end := s.syncer.startEnds.Get(s.pod.UID, id)
	if end.IsZero() {
		end = now.Add(cri.DefaultTimeout)
		s.syncer.startEnds.Set(s.pod.UID, id, end)
	}
	if now.Before(end) {
		return &retryError{until: end, why: "a start may be in flight"}
	}
	status, err := s.opts.Runtime.ContainerStatus(ctx, id) // the sync's status may predate the end
	if err != nil {
		return fmt.Errorf("checking whether container %s has started: %w", id, err)
	}
	if cri.StateOf(status.GetState()) != cri.ContainerCreated {
		s.result.Acted = true
		return &retryError{until: now, why: "the start has ended"}
	}
	return nil
}
