// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/record"
	"k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Fits checks whether the pod's desired resources fit on the node; allocated maps any pod to its current allocation. It returns
// an empty reason if they fit. Otherwise the reason is v1.PodReasonDeferred, or v1.PodReasonInfeasible if they can never fit,
// and the message names the insufficient resource. Fits must not call the Manager.
type Fits func(pod *v1.Pod, allocated func(*v1.Pod) *v1.Pod) (reason, message string)

// messageUndecided is the PodResizePending message for a resize that arrived before all of the node's pods were known.
const messageUndecided = "Waiting for the node's pod list to sync"

// Options configure New. All fields are required.
type Options struct {
	Clock    clock.PassiveClock
	Recorder record.EventRecorder
	// Runtime updates containers.
	Runtime Runtime
}

// Manager tracks the allocated and actuated resources of the node's pods.
type Manager struct {
	clock    clock.PassiveClock
	recorder record.EventRecorder
	runtime  Runtime

	mu   sync.Mutex
	pods map[types.UID]*state
}

// state is the resize state of one pod.
type state struct {
	desired   *v1.Pod
	allocated allocation
	// actuated is keyed by container ID. podActuated holds the pod-level resources applied to the pod cgroup, or nil if unknown.
	actuated    map[string]amounts
	podActuated *amounts
	// pending and progress are the PodResizePending and PodResizeInProgress conditions, or nil.
	pending, progress *v1.PodCondition
	// recovered means that a previous node process may have allocated and actuated more than the API status shows. Nothing is
	// actuated until the resize has gone through admission again.
	recovered bool
}

// New returns an empty Manager.
func New(o Options) *Manager {
	return &Manager{clock: o.Clock, recorder: o.Recorder, runtime: o.Runtime, pods: map[types.UID]*state{}}
}

// Add registers an admitted pod and returns it with the allocation recovered from its status. If the spec differs from that
// allocation, the resize is deferred until Retry.
func (m *Manager) Add(pod *v1.Pod) *v1.Pod { return m.Desire(pod, nil) }

// Desire records a new version of a pod, allocates its desired resources if they fit, and returns the pod with its allocation.
// A resize that does not fit is deferred until Retry. So is any resize if fits is nil, meaning that the node's pods are not known yet.
func (m *Manager) Desire(pod *v1.Pod, fits Fits) *v1.Pod {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.stateOf(pod)
	s.desired = pod
	m.try(s, fits)
	return s.allocated.apply(pod)
}

// Allocated returns the pod with its allocated resources in the spec, or the pod itself if the Manager does not track it.
func (m *Manager) Allocated(pod *v1.Pod) *v1.Pod {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.allocatedTo(pod)
}

// allocatedTo implements Allocated. The caller must hold m.mu.
func (m *Manager) allocatedTo(pod *v1.Pod) *v1.Pod {
	if s, ok := m.pods[pod.UID]; ok {
		return s.allocated.apply(pod)
	}
	return pod
}

// Retry retries deferred resizes in priority order and returns the pods whose allocation or pending condition changed.
func (m *Manager) Retry(fits Fits) []types.UID {
	m.mu.Lock()
	defer m.mu.Unlock()
	var out []types.UID
	for _, s := range m.waiting() {
		before := s.pending
		if m.try(s, fits) || !sameReason(before, s.pending) {
			out = append(out, s.desired.UID)
		}
	}
	return out
}

// Waiting reports whether any resize is deferred.
func (m *Manager) Waiting() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.pods {
		if deferred(s) {
			return true
		}
	}
	return false
}

// Conditions returns the pod's PodResizePending and PodResizeInProgress conditions, if set.
func (m *Manager) Conditions(uid types.UID) []v1.PodCondition {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[uid]
	if s == nil {
		return nil
	}
	var out []v1.PodCondition
	for _, c := range []*v1.PodCondition{s.pending, s.progress} {
		if c != nil {
			out = append(out, *c)
		}
	}
	return out
}

// Forget drops the state of a pod.
func (m *Manager) Forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}

// stateOf returns the pod's state, recovering it from the API status on first use.
func (m *Manager) stateOf(pod *v1.Pod) *state {
	s := m.pods[pod.UID]
	if s == nil {
		s = &state{
			desired: pod, allocated: recovered(pod), actuated: map[string]amounts{},
			pending: conditionOf(pod, v1.PodResizePending), progress: conditionOf(pod, v1.PodResizeInProgress),
		}
		s.recovered = s.allocated.differs(pod)
		m.pods[pod.UID] = s
	}
	return s
}

// try allocates the desired resources if they fit and the pod is not being deleted. It reports whether the allocation changed.
func (m *Manager) try(s *state, fits Fits) bool {
	pod := s.desired
	switch {
	case !s.allocated.differs(pod):
		s.pending, s.recovered = nil, false
		return false
	case pod.DeletionTimestamp != nil:
		return false
	case fits == nil:
		m.undecided(s)
		return false
	}
	s.recovered = false
	if reason, detail := fits(pod, m.allocatedTo); reason != "" {
		m.setPending(s, reason, detail)
		return false
	}
	s.actuatedPodLevel(s.allocated.apply(pod))
	s.allocated = allocationOf(pod)
	s.pending = nil
	s.progress = newCondition(v1.PodResizeInProgress, nil, "", "", pod.Generation, m.clock.Now())
	m.recorder.Event(pod, v1.EventTypeNormal, eventStarted, message("Pod resize started", pod, pod.Generation, ""))
	return true
}

// undecided defers a resize that cannot be checked yet. The condition must be set before the status shows this generation as
// observed, or the next node process would assume that the resize was allocated.
func (m *Manager) undecided(s *state) {
	if s.pending == nil || s.pending.ObservedGeneration != s.desired.Generation {
		s.pending = newCondition(v1.PodResizePending, s.pending, v1.PodReasonDeferred, messageUndecided,
			s.desired.Status.ObservedGeneration, m.clock.Now())
	}
	s.recovered = s.recovered && deferred(s)
}

// setPending reports a resize that does not fit in the PodResizePending condition and in an event.
func (m *Manager) setPending(s *state, reason, detail string) {
	pod, old := s.desired, s.pending
	s.pending = newCondition(v1.PodResizePending, old, reason, detail, pod.Generation, m.clock.Now())
	if old == nil || old.Reason != s.pending.Reason || old.ObservedGeneration != s.pending.ObservedGeneration {
		event := eventDeferred
		if reason == v1.PodReasonInfeasible {
			event = eventInfeasible
		}
		m.recorder.Event(pod, v1.EventTypeWarning, event, message("Pod resize "+reason, pod, pod.Generation, detail))
	}
}

func deferred(s *state) bool {
	return s.pending != nil && s.pending.Reason == v1.PodReasonDeferred && s.desired.DeletionTimestamp == nil
}

func sameReason(a, b *v1.PodCondition) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Reason == b.Reason && a.Message == b.Message
}

// waiting returns the pods with a deferred resize in the kubelet's order: resizes that increase no request, then higher
// priority, then Guaranteed before Burstable, then longest pending.
func (m *Manager) waiting() []*state {
	var out []*state
	for _, s := range m.pods {
		if deferred(s) {
			out = append(out, s)
		}
	}
	slices.SortFunc(out, func(a, b *state) int {
		return cmp.Or(
			cmp.Compare(boolToInt(increases(a.desired, a.allocated.apply(a.desired))), boolToInt(increases(b.desired, b.allocated.apply(b.desired)))),
			cmp.Compare(corev1.PodPriority(b.desired), corev1.PodPriority(a.desired)),
			cmp.Compare(boolToInt(!guaranteed(a.desired)), boolToInt(!guaranteed(b.desired))),
			a.pending.LastTransitionTime.Compare(b.pending.LastTransitionTime.Time),
			cmp.Compare(a.desired.UID, b.desired.UID),
		)
	})
	return out
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func guaranteed(pod *v1.Pod) bool { return pod.Status.QOSClass == v1.PodQOSGuaranteed }

// Created records that a container was created with the resources in the given pod's spec.
func (m *Manager) Created(pod *v1.Pod, c *v1.Container, id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.pods[pod.UID]; s != nil {
		s.actuated[id] = amountsOf(effective(pod, c))
	}
}

// Observe compares the actuated resources with the allocated ones in pod, and reports the completion of a resize.
func (m *Manager) Observe(pod *v1.Pod, status *cri.PodStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.pods[pod.UID]
	if s == nil {
		return
	}
	s.retain(status)
	if s.recovered || s.allocated.differs(pod) { // the caller's pod predates the current allocation
		return
	}
	if s.unfinished(pod, status) {
		if s.progress == nil {
			s.progress = newCondition(v1.PodResizeInProgress, nil, "", "", pod.Generation, m.clock.Now())
		}
		return
	}
	if s.progress != nil {
		m.recorder.Event(pod, v1.EventTypeNormal, eventCompleted,
			message("Pod resize completed", pod, s.progress.ObservedGeneration, ""))
		s.progress = nil
	}
}

// unfinished reports whether the actuated resources of the pod or of a running container differ from the allocated ones.
func (s *state) unfinished(pod *v1.Pod, status *cri.PodStatus) bool {
	found := s.actuatedPodLevel(pod) != podLevelOf(pod)
	running(pod, status, func(c *v1.Container, instance *cri.ContainerStatus) {
		if s.actual(pod, c, instance) != amountsOf(effective(pod, c)) {
			found = true
		}
	})
	return found
}

// actual returns a running container's actuated resources from the first source that has them: this process, the API status,
// the runtime, or the allocation (which every container is created with). The API status omits limits inherited from the pod.
func (s *state) actual(pod *v1.Pod, c *v1.Container, instance *cri.ContainerStatus) amounts {
	id := instance.ID
	if a, ok := s.actuated[id]; ok {
		return a
	}
	a := amountsOf(instance.Resources.In(effective(pod, c)))
	if st := podrules.Published(pod, c.Name); st != nil && st.ContainerID == cri.APIContainerID(id) && st.Resources != nil {
		reported := amountsOf(*st.Resources)
		if st.Resources.Limits == nil {
			reported.cpuLimit, reported.memoryLimit = a.cpuLimit, a.memoryLimit
		}
		a = reported
	}
	s.actuated[id] = a
	return a
}

// retain drops the actuated resources of containers that no longer exist.
func (s *state) retain(status *cri.PodStatus) {
	maps.DeleteFunc(s.actuated, func(id string, _ amounts) bool {
		return !slices.ContainsFunc(status.Containers, func(c cri.ContainerStatus) bool { return c.ID == id })
	})
}

// running visits each running resizable container with its newest instance.
func running(pod *v1.Pod, status *cri.PodStatus, visit func(*v1.Container, *cri.ContainerStatus)) {
	containers(pod, func(c *v1.Container) {
		if instance := status.Newest(c.Name); instance != nil && instance.State == cri.ContainerRunning {
			visit(c, instance)
		}
	})
}
