// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"cmp"
	"fmt"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/termination"
)

// willRestart is appended to the Killing event message of a regular container that will be restarted.
const willRestart = ", will be restarted"

// needsRestart is the Killing event text for a resize that cannot be applied in place.
const needsRestart = "resize requires restart"

// plan computes the actions for a pod whose sandbox is usable.
type plan struct {
	Input
	actions Actions
}

func (p *plan) killed(instance *cri.ContainerStatus) bool {
	return slices.ContainsFunc(p.actions.ToKill, func(k ContainerKill) bool { return k.Container.ID == instance.ID })
}

func (p *plan) kill(instance *cri.ContainerStatus, reason termination.KillReason, message string) {
	if p.killed(instance) {
		return
	}
	p.actions.ToKill = append(p.actions.ToKill, ContainerKill{Container: instance, Reason: reason, Message: message})
}

// killStrays kills every possibly running container that is outside the current sandbox or has a newer instance.
func (p *plan) killStrays() {
	newest := map[string]bool{}
	for i := range p.Status.Containers {
		instance := &p.Status.Containers[i]
		current := !newest[instance.Name] && instance.SandboxID == p.actions.SandboxID
		newest[instance.Name] = true
		if !current && instance.MayRun() {
			p.kill(instance, KillStray, fmt.Sprintf("Container %s has been replaced but is still running", instance.Name))
		}
	}
}

// regular plans the regular containers of an initialized pod.
func (p *plan) regular() {
	kept := 0
	for i := range p.Pod.Spec.Containers {
		c := &p.Pod.Spec.Containers[i]
		newest := p.Status.Newest(c.Name)
		switch {
		case newest != nil && newest.State == cri.ContainerRunning:
			if p.keepRunning(i, c, newest) {
				kept++
			}
		case newest != nil && newest.State == cri.ContainerUnknown:
			p.replaceUnknown(i, c, newest)
		case p.finished(c, newest):
		case podrules.ShouldRestart(p.Pod, c, newest):
			p.actions.ToStart = append(p.actions.ToStart, i)
		}
	}
	if kept > 0 || len(p.actions.ToStart) > 0 {
		return
	}
	// A container that failed a probe is killed on its own, so that the probe's grace period applies. The next sync kills the pod.
	p.actions.KillPod = !slices.ContainsFunc(p.actions.ToKill, func(k ContainerKill) bool {
		return k.Reason == termination.KillLivenessFailed || k.Reason == termination.KillStartupFailed
	})
	p.actions.InitToStart, p.actions.EphemeralToStart = nil, nil
}

// finished reports whether a regular container has exited and will not restart. If the runtime no longer has its last instance,
// the API status decides, except in a pod with a RestartAllContainers rule, where that status may predate the restart.
func (in *Input) finished(c *v1.Container, newest *cri.ContainerStatus) bool {
	status := cmp.Or(podrules.FindStatus(in.Known, c.Name), podrules.FindStatus(in.Pod.Status.ContainerStatuses, c.Name))
	if newest != nil && !podrules.IsHistory(newest, status) {
		return newest.State == cri.ContainerExited && !podrules.Restartable(in.Pod, c, newest.ExitCode)
	}
	if podrules.HasRestartAllRule(in.Pod) {
		return false
	}
	return status != nil && status.State.Terminated != nil && !podrules.Restartable(in.Pod, c, status.State.Terminated.ExitCode)
}

// replaceUnknown kills the i-th regular container, which is in the unknown state and may be running. It restarts the container
// only if the restart policy allows a retry, because the container may already have done its work.
func (p *plan) replaceUnknown(i int, c *v1.Container, instance *cri.ContainerStatus) {
	message := fmt.Sprintf("Container is in %q state, try killing it", instance.State)
	if podrules.MayRetry(p.Pod, c) {
		message += " before restart"
		p.actions.ToStart = append(p.actions.ToStart, i)
	}
	p.kill(instance, KillUnknown, message)
}

// keepRunning reports whether the i-th regular container keeps running. Otherwise it plans a kill and, if the restart policy
// allows, a restart. Exit code rules are not consulted, because the exit code will come from the kill.
func (p *plan) keepRunning(i int, c *v1.Container, instance *cri.ContainerStatus) bool {
	if p.killed(instance) {
		return true // a stray container: the next sync acts on its exit
	}
	reason, what := p.shouldKill(c, instance)
	if reason == "" {
		p.hook(c, instance)
		return true
	}
	// A spec change or a resize restarts the container regardless of the restart policy: the new spec has not run yet.
	message := killMessage("Container", c, reason, what)
	if reason == KillDefinitionChanged || reason == KillResize || podrules.MayRetry(p.Pod, c) {
		p.actions.ToStart = append(p.actions.ToStart, i)
		if reason != KillResize {
			message += willRestart
		}
	}
	p.kill(instance, reason, message)
	return false
}

// killMessage formats the Killing event message. The resize message is the same for all kinds of containers.
func killMessage(kind string, c *v1.Container, reason termination.KillReason, what string) string {
	if reason == KillResize {
		kind = "Container"
	}
	return fmt.Sprintf("%s %s %s", kind, c.Name, what)
}

// shouldKill returns why a running container must be killed and the text for its event. reason is "" if it may keep running.
func (p *plan) shouldKill(c *v1.Container, instance *cri.ContainerStatus) (reason termination.KillReason, what string) {
	switch {
	case instance.Hash != "" && instance.Hash != cri.ContainerHash(c):
		return KillDefinitionChanged, "definition changed"
	case p.probe(podrules.LivenessProbe, c.LivenessProbe, instance) == podrules.ProbeFailed:
		return termination.KillLivenessFailed, "failed liveness probe"
	case p.probe(podrules.StartupProbe, c.StartupProbe, instance) == podrules.ProbeFailed:
		return termination.KillStartupFailed, "failed startup probe"
	case p.ResizeRestarts(c, instance):
		return KillResize, needsRestart
	default:
		return p.beingKilled(instance), "is being stopped"
	}
}

// beingKilled returns the reason of a kill that an earlier sync began, or "". awaitHooks handles kills after a postStart failure.
func (p *plan) beingKilled(instance *cri.ContainerStatus) termination.KillReason {
	why := p.Killing(instance.ID)
	if why == KillPostStartFailed {
		return ""
	}
	return why
}

// probe returns the probe result of a running container. A probe that is not defined counts as succeeded.
func (p *plan) probe(kind podrules.ProbeKind, probe *v1.Probe, instance *cri.ContainerStatus) podrules.ProbeResult {
	if probe == nil {
		return podrules.ProbeSucceeded
	}
	return p.Probes.ProbeResult(kind, instance.ID)
}

// hook adds the running container to ToHook if its postStart hook is pending, and reports whether it did.
func (p *plan) hook(c *v1.Container, instance *cri.ContainerStatus) bool {
	if postStartOf(c) == nil || !p.AwaitsPostStart(instance) {
		return false
	}
	p.actions.ToHook = append(p.actions.ToHook, instance)
	return true
}

// ephemeral plans ephemeral containers. Each is started only once, even if the runtime no longer lists it.
func (p *plan) ephemeral() {
	for i := range p.Pod.Spec.EphemeralContainers {
		name := p.Pod.Spec.EphemeralContainers[i].Name
		newest := p.Status.Newest(name)
		created := newest != nil && newest.State == cri.ContainerCreated && newest.SandboxID == p.actions.SandboxID
		if created || newest == nil && !p.ranEphemeral(name) {
			p.actions.EphemeralToStart = append(p.actions.EphemeralToStart, i)
		}
	}
}

// ranEphemeral reports whether this process or the API status knows that the ephemeral container was started.
func (p *plan) ranEphemeral(name string) bool {
	if p.StartedBefore(name) {
		return true
	}
	return ran(podrules.FindStatus(p.Known, name)) || ran(podrules.FindStatus(p.Pod.Status.EphemeralContainerStatuses, name))
}

func ran(status *v1.ContainerStatus) bool {
	return status != nil && (status.State.Running != nil || status.State.Terminated != nil || status.LastTerminationState.Terminated != nil)
}

// inSandbox returns the newest instance of the named container in the current sandbox, or nil.
func (p *plan) inSandbox(name string) *cri.ContainerStatus {
	for i := range p.Status.Containers {
		instance := &p.Status.Containers[i]
		if instance.Name == name && instance.SandboxID == p.actions.SandboxID {
			return instance
		}
	}
	return nil
}
