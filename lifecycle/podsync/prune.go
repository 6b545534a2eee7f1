// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// prune removes old instances of init containers and their logs. Failures are left to the next sync or the garbage collector.
func (p *pass) prune(ctx context.Context) error {
	if !p.actions.starts() {
		return nil
	}
	for _, instance := range prunable(p.pod, p.status) {
		if err := p.remove(ctx, instance); err != nil {
			p.opts.Logger.Warn("Failed to remove old init container", "pod", p.pod.Namespace+"/"+p.pod.Name, "uid", p.pod.UID,
				"container", instance.Name, "id", instance.ID, "error", err)
			continue
		}
		p.result.Acted = true
	}
	return nil
}

// remove removes an exited container. It removes the logs first, because only the container's status holds their path.
func (sc *scope) remove(ctx context.Context, instance *cri.ContainerStatus) error {
	timed, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	if instance.LogPath != "" {
		if err := sc.opts.Logs.RemoveLogs(timed, instance.LogPath); err != nil {
			return fmt.Errorf("removing the logs of container %q: %w", instance.ID, err)
		}
	}
	if err := sc.opts.Runtime.RemoveContainer(ctx, instance.ID); err != nil {
		return fmt.Errorf("removing container %q: %w", instance.ID, err)
	}
	return nil
}

// prunable returns the exited instances of init containers, except the newest of each. Created instances are excluded because
// they have no logs and their start may be in flight.
func prunable(pod *v1.Pod, status *cri.PodStatus) []*cri.ContainerStatus {
	var out []*cri.ContainerStatus
	for i := range pod.Spec.InitContainers {
		kept := false
		for j := range status.Containers {
			instance := &status.Containers[j]
			if instance.Name != pod.Spec.InitContainers[i].Name || instance.State != cri.ContainerExited {
				continue
			}
			if kept {
				out = append(out, instance)
			}
			kept = true
		}
	}
	return out
}
