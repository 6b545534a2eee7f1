// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
	"math"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// stopResult publishes the result of stopping a container to the containers that wait for it.
type stopResult struct {
	container string
	// done is closed when the stop has returned, after err is set.
	done chan struct{}
	err  error
}

func newStopResult(container string) *stopResult {
	return &stopResult{container: container, done: make(chan struct{})}
}

func (e *stopResult) set(err error) {
	e.err = err
	close(e.done)
}

// unordered is the rank of containers that are outside the sidecar termination order.
const unordered = -1

// rank returns a container's position in the termination order: the spec index for a sidecar, and the maximum for a regular
// container. A container is signaled after all containers of a higher rank have exited.
func rank(pod *v1.Pod, container string) int {
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; c.Name == container && podrules.IsSidecar(c) {
			return i
		}
	}
	if _, kind := podrules.Find(pod, container); kind == podrules.RegularContainer {
		return math.MaxInt
	}
	return unordered
}

// predecessors returns, for each container to stop, the indices of those that must exit before it is signaled. A sidecar waits
// for the regular containers and the later sidecars in the spec. Exited containers are not in targets, so they block nothing.
func predecessors(pod *v1.Pod, targets []*cri.ContainerStatus) [][]int {
	ranks := make([]int, len(targets))
	for i, cs := range targets {
		ranks[i] = rank(pod, cs.Name)
	}
	out := make([][]int, len(targets))
	for i, mine := range ranks {
		for j, other := range ranks {
			if mine != unordered && other > mine {
				out[i] = append(out[i], j)
			}
		}
	}
	return out
}

// awaitPredecessors returns nil once the target's predecessors have exited or the deadline has passed. If stopping a predecessor
// failed, it returns that error, so that the target is not signaled before the retry.
func (t *Terminator) awaitPredecessors(ctx context.Context, v target, deadline time.Time) error {
	left := deadline.Sub(t.clock.Now())
	if len(v.after) == 0 || left <= 0 {
		return nil
	}
	v.round.end()
	defer v.round.begin()
	timer := t.clock.NewTimer(left)
	defer timer.Stop()
	for _, other := range v.after {
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting to stop container %q after %q: %w", v.container.Name, other.container, ctx.Err())
		case <-timer.C():
			return nil
		case <-other.done:
		}
		if other.err != nil && t.clock.Now().Before(deadline) {
			return fmt.Errorf("waiting to stop container %q after %q: %w", v.container.Name, other.container, other.err)
		}
	}
	return nil
}
