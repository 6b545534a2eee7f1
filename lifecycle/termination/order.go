// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package termination

import (
	"context"
	"fmt"
	"math"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// stopResult publishes the result of stopping a container to the containers that wait for it.
type stopResult struct {
	container string
	budget    *budget
	// done is closed when the stop has returned, after err is set.
	done chan struct{}
	err  error
}

func newStopResult(container string, b *budget) *stopResult {
	return &stopResult{container: container, budget: b, done: make(chan struct{})}
}

func (e *stopResult) set(err error) {
	e.err = err
	close(e.done)
}

// minWait keeps a wait from spinning while a suspended budget moves its deadline.
const minWait = 10 * time.Millisecond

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
func (t *Terminator) awaitPredecessors(ctx context.Context, v target) error {
	if len(v.after) == 0 {
		return nil
	}
	begun := t.opts.Clock.Now()
	v.round.end()
	defer v.round.begin()
	for _, other := range v.after {
		exited, err := t.awaitExit(ctx, v, other)
		if err == nil && !exited {
			err = t.checkLink(ctx, v, begun)
		}
		if err == nil && !exited {
			_, err = t.awaitExit(ctx, v, other) // for the time that checkLink has refunded
		}
		if err != nil {
			return fmt.Errorf("waiting to stop container %q after %q: %w", v.container.Name, other.container, err)
		}
	}
	return nil
}

// awaitExit waits for a predecessor until its deadline and the target's have passed. They differ if their steps were delayed differently.
func (t *Terminator) awaitExit(ctx context.Context, v target, other *stopResult) (exited bool, err error) {
	left := func() time.Duration {
		now := t.opts.Clock.Now()
		return later(v.budget.deadline(now), other.budget.deadline(now)).Sub(now)
	}
	for left() > 0 {
		timer := t.opts.Clock.NewTimer(max(left(), minWait))
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
			return false, ctx.Err()
		case <-other.done:
			timer.Stop()
			return other.err == nil, other.err
		}
	}
	return false, nil
}
