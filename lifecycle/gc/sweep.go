// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package gc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/containerd/errdefs"
)

// unknownGrace is the grace period for stopping a container in an unknown state before its removal: the kubelet's minimum.
const unknownGrace = 2 * time.Second

// sweep executes a plan, unless the pod is already being swept: the runtime rejects concurrent removals of one object. An object
// that cannot be removed is left to the next pass, with everything that depends on it.
func (c *Collector) sweep(ctx context.Context, p *plan) error {
	if !c.busy.Add(p.uid, true) {
		return nil
	}
	defer c.busy.Forget(p.uid)
	if removable, known := c.opts.Pods(p.uid); p.deleted && !removable || !p.deleted && !known {
		return nil // the pod's state changed after planning
	}
	var errs []error
	gone := map[string]bool{}
	for _, dead := range p.containers {
		if err := c.removeContainer(ctx, dead, !p.deleted); err != nil {
			errs = append(errs, err)
			continue
		}
		gone[dead.id] = true
	}
	for _, dead := range p.sandboxes {
		if slices.ContainsFunc(dead.containers, func(id string) bool { return !gone[id] }) {
			continue
		}
		if err := c.opts.Runtime.RemoveSandbox(ctx, dead.id); err != nil {
			errs = append(errs, fmt.Errorf("removing sandbox %q: %w", dead.id, err))
		}
	}
	if n := len(p.containers) + len(p.sandboxes); n > 0 {
		c.opts.Logger.Debug("Removed dead containers and sandboxes", "uid", p.uid, "containers", len(gone), "sandboxes", len(p.sandboxes), "errors", len(errs))
	}
	if len(errs) == 0 && p.deleted && !p.remains {
		if err := c.opts.Dirs.RemovePod(ctx, p.uid, true); err != nil {
			errs = append(errs, fmt.Errorf("removing the directory of pod %s: %w", p.uid, err))
		}
	}
	return errors.Join(errs...)
}

// removeContainer removes a container's logs and then the container, so that no log file is orphaned. withLogs is false for a
// deleted pod, whose whole log directory is removed later.
func (c *Collector) removeContainer(ctx context.Context, dead deadContainer, withLogs bool) error {
	if dead.unknown {
		if err := c.opts.Runtime.StopContainer(ctx, dead.id, unknownGrace); err != nil {
			return fmt.Errorf("stopping container %q, which is in unknown state: %w", dead.id, err)
		}
	}
	if withLogs {
		if err := c.removeLogs(ctx, dead.id); err != nil {
			return err
		}
	}
	if err := c.opts.Runtime.RemoveContainer(ctx, dead.id); err != nil {
		return fmt.Errorf("removing container %q: %w", dead.id, err)
	}
	return nil
}

func (c *Collector) removeLogs(ctx context.Context, id string) error {
	status, err := c.opts.Runtime.ContainerStatus(ctx, id)
	if errdefs.IsNotFound(err) {
		return nil // a concurrent removal has already deleted the logs
	}
	if err != nil {
		return fmt.Errorf("finding the logs of container %q: %w", id, err)
	}
	if status.GetLogPath() == "" {
		return nil
	}
	if err := c.opts.Logs.RemoveLogs(ctx, status.GetLogPath()); err != nil {
		return fmt.Errorf("removing the logs of container %q: %w", id, err)
	}
	return nil
}
