// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"net/netip"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Input is the input of Generate, which neither modifies nor retains it. Pod, Runtime, Probes and all functions are required.
type Input struct {
	// Pod is the latest version from the API server, including its status, with the allocated resources in its spec.
	Pod *v1.Pod
	// Runtime is the pod's complete runtime status.
	Runtime *cri.PodStatus
	// SandboxCreated is set if a sandbox was created after Runtime was taken.
	SandboxCreated bool
	// Exited reports whether a container that Runtime shows as running has exited since. The next relist provides the details.
	Exited func(*cri.ContainerStatus) bool
	// Cached is the last generated status, or nil after a restart of the node process. It takes precedence over Pod.Status.
	Cached *v1.PodStatus
	// WaitingReason returns why a container's last start attempt failed or is in backoff.
	WaitingReason func(container string) (reason, message string, ok bool)
	// TerminationMessage returns an exited container's termination message (or log tail, with FallbackToLogsOnError), which may
	// be any bytes. It is appended to the runtime's message. If it is "", a previously reported message is kept.
	TerminationMessage func(*cri.ContainerStatus) string
	// Probes provides probe results. An unknown result keeps the instance's previous state, so that a restart of the node
	// process does not make pods unready.
	Probes podrules.ProbeResults
	// Starting reports whether a running container's postStart hook has yet to succeed; it is then shown as waiting.
	Starting func(*cri.ContainerStatus) bool
	// Resize is the complete set of the pod's resize conditions. Resize conditions that it omits are removed.
	Resize []v1.PodCondition
	// Actuated returns the resources last sent to the runtime for a running container; ok is false if they are unknown.
	Actuated func(*cri.ContainerStatus) (r v1.ResourceRequirements, ok bool)
	// DeviceHealth returns a container's allocatedResourcesStatus. If ok is false, the previous one is kept.
	DeviceHealth func(*v1.Container) (statuses []v1.ResourceStatus, ok bool)
	// Completed is set if the pod is known to have completed on its own, so that activeDeadlineSeconds no longer applies.
	Completed bool
	// Failure, if set, is why the node is failing the pod.
	Failure *Failure
	// ActuatedPodResources holds the actuated pod-level resources, or nil if they are unknown.
	ActuatedPodResources *v1.ResourceRequirements
	// Terminal is set once the pod has been terminated: none of its containers runs or will run.
	Terminal bool
	// HostIPs are the node's IPs, primary first, at most one per family.
	HostIPs []string
	// Families order the pod's IPs and HostIPs.
	Families podrules.Families
	// AcceptIP reports whether an IP of the sandbox may be published.
	AcceptIP func(netip.Addr) bool
	// Now is used as the transition time of changed conditions, and as the start time of a pod that has none.
	Now time.Time
	// ClockOffset is how far the clock of Runtime's times is ahead of Now's. If it is nil, new times are reported as they are.
	ClockOffset *time.Duration
	// ClockUnknown is set if the host's clock may have changed since ClockOffset was measured. New times are then reported as Now.
	ClockUnknown bool
}

// Failure is the status reason and message of a pod that the node fails.
type Failure struct {
	Reason, Message string
	// Disruption, if set, is the message of the pod's DisruptionTarget condition. It marks a failure that the pod did not cause.
	Disruption string
}

// Generate builds a pod's status. It truncates times and termination messages as they will be stored, so that equal states give
// equal statuses. Other writers' conditions are copied from Pod.Status.
func Generate(in Input) v1.PodStatus {
	g := generator{in: in, old: cmp.Or(in.Cached, &in.Pod.Status)}
	status := v1.PodStatus{
		ObservedGeneration: max(in.Pod.Generation, g.old.ObservedGeneration),
		QOSClass:           podrules.QOSClass(in.Pod),
		StartTime:          g.startTime(),
	}
	g.setContainers(&status)
	alignTimes(&status, g.old, g.timeline())
	g.setPodResources(&status)
	g.setPhase(&status)
	g.setAddresses(&status)
	status.Conditions = g.conditions(&status)
	normalize(in.Pod, &status)
	return status
}

// generator holds the state of one call to Generate.
type generator struct {
	in Input
	// old is the pod's previous status: Input.Cached, or else Pod.Status.
	old *v1.PodStatus
}

func (g *generator) startTime() *metav1.Time {
	for _, known := range []*v1.PodStatus{g.old, &g.in.Pod.Status} {
		if known.StartTime != nil && !known.StartTime.IsZero() {
			return known.StartTime.DeepCopy()
		}
	}
	return &metav1.Time{Time: g.in.Now}
}

// setPhase sets the phase, reason and message. A terminal phase is kept, and the API's takes precedence over the cached one.
func (g *generator) setPhase(status *v1.PodStatus) {
	api := &g.in.Pod.Status
	switch {
	case podrules.Terminal(api.Phase):
		status.Phase = api.Phase
	case podrules.Terminal(g.old.Phase):
		status.Phase = g.old.Phase
	case g.in.Failure != nil:
		status.Phase = v1.PodFailed
		status.Reason, status.Message = g.in.Failure.Reason, g.in.Failure.Message
		return
	case !g.in.Completed && PastDeadline(g.in.Pod, status.StartTime, g.in.Now) && !g.completedOnItsOwn(status):
		status.Phase = v1.PodFailed
		status.Reason = ReasonDeadlineExceeded
		status.Message = MessageDeadlineExceeded
		return
	default:
		status.Phase = phase(g.in.Pod, status, g.in.Terminal, podrules.PastInit(g.in.Pod, g.in.Runtime))
		if podrules.Terminal(status.Phase) && g.restartsAll() {
			status.Phase = v1.PodRunning
		}
	}
	if status.Phase == g.old.Phase {
		status.Reason, status.Message = g.old.Reason, g.old.Message
	}
	if status.Phase == api.Phase {
		status.Reason = cmp.Or(status.Reason, api.Reason)
		status.Message = cmp.Or(status.Message, api.Message)
	}
}

// completedOnItsOwn reports whether the pod's containers finished before the pod was reported as failed for its active deadline.
func (g *generator) completedOnItsOwn(status *v1.PodStatus) bool {
	return (!CompletionReported(g.in.Pod) || successReported(g.in.Pod)) && IsDone(g.in.Pod, status) && !g.restartsAll()
}

// restartsAll reports whether a RestartAllContainers rule is about to restart the pod's containers.
func (g *generator) restartsAll() bool {
	return !g.in.Terminal && podrules.RestartAllTriggered(g.in.Pod, g.in.Runtime)
}

// PastDeadline reports whether a pod that started at the given time has exceeded its activeDeadlineSeconds.
func PastDeadline(pod *v1.Pod, started *metav1.Time, now time.Time) bool {
	deadline, ok := Deadline(pod, started)
	return ok && !now.Before(deadline)
}

// Deadline returns when activeDeadlineSeconds expires for a pod that started at the given time. ok is false if it has no deadline.
func Deadline(pod *v1.Pod, started *metav1.Time) (at time.Time, ok bool) {
	if pod.Spec.ActiveDeadlineSeconds == nil || started == nil {
		return time.Time{}, false
	}
	return started.Add(podrules.Seconds(*pod.Spec.ActiveDeadlineSeconds)), true
}
