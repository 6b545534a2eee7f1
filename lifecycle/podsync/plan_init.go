// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// initWalk visits init containers from last to first. The first instance it finds shows the pod's progress: all non-sidecar
// init containers before that one have completed.
type initWalk struct {
	*plan
	// initialized is set once the init containers that remain to be visited are known to have completed or started.
	initialized bool
	// done is set when the regular containers may run.
	done bool
}

// planInit plans init containers and sidecars, and reports whether the regular containers may run.
func (p *plan) planInit() bool {
	inits := p.Pod.Spec.InitContainers
	if len(inits) == 0 {
		return true
	}
	initialized := podrules.PastInit(p.Pod, p.Status)
	w := initWalk{plan: p, initialized: initialized, done: initialized}
	for i, c := range slices.Backward(inits) {
		w.visit(i, &c)
		if p.actions.KillPod {
			return false
		}
	}
	if !w.initialized {
		p.actions.InitToStart = []int{0}
	}
	slices.Sort(p.actions.InitToStart)
	return w.done
}

func (w *initWalk) visit(i int, c *v1.Container) {
	instance, sidecar := w.inSandbox(c.Name), podrules.IsSidecar(c)
	switch {
	case w.initialized && !sidecar:
		return
	case instance == nil && w.initialized:
		w.start(i) // the sidecar ran, but its container was removed
		return
	case instance == nil:
		return
	case w.killed(instance):
		// A stray container: the next sync acts on its exit.
	case instance.State == cri.ContainerCreated:
		w.start(i)
	case sidecar:
		w.sidecar(i, c, instance)
	default:
		w.initContainer(i, c, instance)
	}
	w.initialized = true
}

// initContainer plans a non-sidecar init container from its newest instance.
func (w *initWalk) initContainer(i int, c *v1.Container, instance *cri.ContainerStatus) {
	switch {
	case instance.State == cri.ContainerRunning:
		if w.ResizeRestarts(c, instance) {
			w.kill(instance, KillResize, killMessage("Init container", c, KillResize, needsRestart))
			w.start(i)
		}
	case instance.State == cri.ContainerExited && !podrules.InitFailed(instance):
		w.next(i)
	case instance.State == cri.ContainerExited && podrules.InitRestartable(w.Pod, c, instance):
		w.start(i)
	case instance.State == cri.ContainerUnknown && podrules.MayRetry(w.Pod, c):
		w.killUnknown(instance)
		w.start(i)
	default:
		w.actions.KillPod = true
	}
}

// sidecar plans a sidecar from its newest instance. Sidecars restart regardless of the pod's restartPolicy.
func (w *initWalk) sidecar(i int, c *v1.Container, instance *cri.ContainerStatus) {
	switch instance.State {
	case cri.ContainerRunning:
		w.runningSidecar(i, c, instance)
	case cri.ContainerExited:
		w.start(i)
	default:
		w.killUnknown(instance)
		w.start(i)
	}
}

// runningSidecar unblocks the next init container once the sidecar has started, and restarts the sidecar if it must be killed.
// A failed liveness probe does not block the next init container.
func (w *initWalk) runningSidecar(i int, c *v1.Container, instance *cri.ContainerStatus) {
	if w.hook(c, instance) {
		return
	}
	switch w.probe(podrules.StartupProbe, c.StartupProbe, instance) {
	case podrules.ProbeUnknown:
		return
	case podrules.ProbeSucceeded:
		if !w.initialized {
			w.next(i)
		}
	}
	if reason, what := w.shouldKill(c, instance); reason != "" {
		w.kill(instance, reason, killMessage("Init container", c, reason, what))
		w.start(i)
	}
}

func (w *initWalk) start(i int) { w.actions.InitToStart = append(w.actions.InitToStart, i) }

// next advances past the i-th init container when it first completes (or starts, for a sidecar).
func (w *initWalk) next(i int) {
	if i+1 == len(w.Pod.Spec.InitContainers) {
		w.done = true
		return
	}
	w.start(i + 1)
}

func (w *initWalk) killUnknown(instance *cri.ContainerStatus) {
	w.kill(instance, KillUnknown, fmt.Sprintf("Init container is in %q state, try killing it before restart", instance.State))
}
