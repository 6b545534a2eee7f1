// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"iter"
	"math"
	"path"
	"slices"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// setContainers sets the container statuses in spec order.
func (g *generator) setContainers(status *v1.PodStatus) {
	for kind, c := range podrules.Containers(g.in.Pod) {
		old := findStatus(g.old, kind, c.Name)
		st := g.container(kind, c, old)
		// Never lower the restart count in the API, even if another writer raised it.
		if known := findStatus(&g.in.Pod.Status, kind, c.Name); known != nil {
			st.RestartCount = max(st.RestartCount, known.RestartCount)
		}
		if kind != podrules.EphemeralContainer {
			st.AllocatedResourcesStatus = g.deviceHealth(c, old)
		}
		list := statusesOf(status, kind)
		*list = append(*list, st)
	}
}

// deviceHealth returns a container's allocatedResourcesStatus, or the previous one if it is unknown.
func (g *generator) deviceHealth(c *v1.Container, old *v1.ContainerStatus) []v1.ResourceStatus {
	health, known := g.in.DeviceHealth(c)
	if !known && old != nil {
		return old.AllocatedResourcesStatus
	}
	return health
}

// statusesOf returns the list that holds the statuses of a kind of container.
func statusesOf(status *v1.PodStatus, kind podrules.ContainerKind) *[]v1.ContainerStatus {
	switch kind {
	case podrules.RegularContainer:
		return &status.ContainerStatuses
	case podrules.EphemeralContainer:
		return &status.EphemeralContainerStatuses
	default:
		return &status.InitContainerStatuses
	}
}

func findStatus(status *v1.PodStatus, kind podrules.ContainerKind, name string) *v1.ContainerStatus {
	return podrules.FindStatus(*statusesOf(status, kind), name)
}

// allStatuses iterates over pointers to all container statuses. A sidecar has the kind InitContainer.
func allStatuses(status *v1.PodStatus) iter.Seq2[podrules.ContainerKind, *v1.ContainerStatus] {
	return func(yield func(podrules.ContainerKind, *v1.ContainerStatus) bool) {
		for _, kind := range []podrules.ContainerKind{podrules.InitContainer, podrules.RegularContainer, podrules.EphemeralContainer} {
			list := *statusesOf(status, kind)
			for i := range list {
				if !yield(kind, &list[i]) {
					return
				}
			}
		}
	}
}

func sortByName(statuses []v1.ContainerStatus) {
	slices.SortStableFunc(statuses, func(a, b v1.ContainerStatus) int { return cmp.Compare(a.Name, b.Name) })
}

// container builds a container's status from its two newest instances and its previous status.
func (g *generator) container(k podrules.ContainerKind, c *v1.Container, old *v1.ContainerStatus) v1.ContainerStatus {
	newest, second := g.instances(c.Name)
	if k != podrules.EphemeralContainer && newest == nil && g.removedToRestart(c, old) {
		st := g.restarted(c, old)
		g.setStarted(k, c, nil, &st, old)
		st.VolumeMounts = volumeMounts(c, nil)
		return st
	}
	current := newest
	if podrules.IsHistory(newest, old) {
		current, second = nil, newest
	}
	var st v1.ContainerStatus
	if current == nil {
		st = g.withoutInstance(k, c, old)
	} else {
		st = g.withInstance(current, old)
		setStopSignal(c, current, &st)
	}
	if current != nil || k != podrules.EphemeralContainer && condition(g.in.Resize, v1.PodResizePending) != nil {
		g.setResources(c, current, &st)
	}
	st.LastTerminationState = v1.ContainerState{Terminated: g.lastTermination(&st, old, second)}

	switch {
	case g.inferredInit(k, newest, &st):
		st.State = v1.ContainerState{Terminated: &v1.ContainerStateTerminated{
			Reason: reasonCompleted, Message: messageInitInferred,
		}}
	case g.mayStart(k, c, newest, &st):
		g.applyWaitingReason(c, &st)
	case g.terminating():
		cancelRestart(&st)
	}
	g.setStarted(k, c, newest, &st, old)
	st.VolumeMounts = volumeMounts(c, newest)
	return st
}

// instances returns the two newest instances of the named container. Either may be nil.
func (g *generator) instances(name string) (newest, second *cri.ContainerStatus) {
	for i := range g.in.Runtime.Containers {
		r := &g.in.Runtime.Containers[i]
		switch {
		case r.Name != name:
		case newest == nil:
			newest = r
		default:
			return newest, r
		}
	}
	return newest, nil
}

// withoutInstance builds the status of a container that the runtime does not list. A known terminated state is kept. If the
// container was running, its exit was missed.
func (g *generator) withoutInstance(k podrules.ContainerKind, c *v1.Container, old *v1.ContainerStatus) v1.ContainerStatus {
	st := v1.ContainerStatus{Name: c.Name, Image: c.Image}
	if old != nil {
		if old.State.Terminated != nil {
			return *old.DeepCopy()
		}
		st.RestartCount = old.RestartCount
		st.ContainerID, st.ImageID = old.ContainerID, old.ImageID
		if k == podrules.EphemeralContainer && old.State.Running != nil { // ephemeral containers are never recreated
			st.Image, st.User = old.Image, old.User.DeepCopy()
			st.State.Terminated = syntheticExit(messageNotFoundTerminated, old.ContainerID)
			return st
		}
		if old.State.Running != nil {
			// Count the vanished instance here, because the runtime's remaining instances do not reflect it.
			st.ContainerID, st.ImageID = "", ""
			if g.in.Pod.DeletionTimestamp == nil {
				st.RestartCount++
			}
		}
	}
	st.State.Waiting = g.waiting()
	return st
}

// waiting returns the default state of a container that has not started yet.
func (g *generator) waiting() *v1.ContainerStateWaiting {
	if len(g.in.Pod.Spec.InitContainers) > 0 {
		return &v1.ContainerStateWaiting{Reason: reasonPodInitializing}
	}
	return &v1.ContainerStateWaiting{Reason: reasonContainerCreating}
}

// withInstance builds the status of a container from its newest instance r.
func (g *generator) withInstance(r *cri.ContainerStatus, old *v1.ContainerStatus) v1.ContainerStatus {
	st := v1.ContainerStatus{
		Name:         r.Name,
		Image:        r.Image,
		ImageID:      r.ImageID,
		ContainerID:  cri.APIContainerID(r.ID),
		RestartCount: restartCount(r, old),
		User:         user(r.User),
	}
	switch r.State {
	case cri.ContainerRunning:
		if !g.terminating() && g.starting(r) {
			st.State.Waiting = g.waiting()
			break
		}
		st.State.Running = &v1.ContainerStateRunning{StartedAt: apiTime(r.StartedAt)}
	case cri.ContainerExited:
		st.State.Terminated = g.terminated(r, knownTermination(old, st.ContainerID))
	case cri.ContainerCreated:
		st.State.Waiting = &v1.ContainerStateWaiting{}
	default:
		g.setUnknown(&st, old)
	}
	return st
}

// starting reports whether the container is running and its postStart hook is not known to have succeeded.
func (g *generator) starting(r *cri.ContainerStatus) bool {
	return r != nil && r.State == cri.ContainerRunning && g.in.Starting(r)
}

// setStopSignal reports the stop signal only if the spec sets one. An API server that drops the spec field (feature gate off)
// also drops the status field, which would cause endless status updates.
func setStopSignal(c *v1.Container, r *cri.ContainerStatus, st *v1.ContainerStatus) {
	if c.Lifecycle == nil || c.Lifecycle.StopSignal == nil || r.StopSignal == "" {
		return
	}
	st.StopSignal = new(v1.Signal(r.StopSignal))
}

// setUnknown handles a container in the runtime's unknown state. One that was running is reported as terminated, because a
// waiting state could make a run-once pod run again.
func (g *generator) setUnknown(st, old *v1.ContainerStatus) {
	switch {
	case old != nil && old.State.Terminated != nil && old.ContainerID == st.ContainerID:
		st.State.Terminated = old.State.Terminated.DeepCopy()
	case old != nil && old.State.Running != nil:
		st.State.Terminated = syntheticExit(messageNotFoundTerminated, st.ContainerID)
		st.RestartCount = max(st.RestartCount, old.RestartCount+1)
	default:
		st.State.Waiting = &v1.ContainerStateWaiting{}
	}
}

// restartCount returns the instance's restart count. Even if the runtime lost instances, the count never decreases, and the
// successor of an instance that ran gets at least the next count.
func restartCount(r *cri.ContainerStatus, old *v1.ContainerStatus) int32 {
	if old == nil {
		return r.RestartCount
	}
	before := old.RestartCount
	ran := old.State.Running != nil || podrules.InstanceTermination(old) != nil
	// A synthetic exit is already counted, even if the real exit code arrives later.
	counted := isSynthetic(old.State.Terminated) || r.RestartCount == old.RestartCount
	if ran && old.ContainerID != "" && old.ContainerID != cri.APIContainerID(r.ID) && !counted {
		before++
	}
	return max(r.RestartCount, before)
}

// mayStart reports whether the next sync is expected to start the container. Only then is its waiting reason shown.
func (g *generator) mayStart(k podrules.ContainerKind, c *v1.Container, newest *cri.ContainerStatus, st *v1.ContainerStatus) bool {
	switch {
	case g.terminating():
		return false
	case k == podrules.EphemeralContainer && (newest != nil && newest.State != cri.ContainerCreated || st.State.Terminated != nil):
		return false // ephemeral containers start only once
	case newest == nil && st.State.Terminated != nil:
		return podrules.Restartable(g.in.Pod, c, st.State.Terminated.ExitCode)
	case newest != nil && newest.State == cri.ContainerUnknown:
		return podrules.MayRetry(g.in.Pod, c)
	case k == podrules.InitContainer && newest != nil && newest.State == cri.ContainerExited && !podrules.InitFailed(newest):
		return g.runsAgain(c, newest)
	default:
		return podrules.ShouldRestart(g.in.Pod, c, newest)
	}
}

// runsAgain reports whether a succeeded init container will rerun because the pod has a new sandbox.
func (g *generator) runsAgain(c *v1.Container, newest *cri.ContainerStatus) bool {
	sandbox := g.in.Runtime.ReadySandbox()
	return sandbox != nil && newest.SandboxID != sandbox.ID && !podrules.PastInit(g.in.Pod, g.in.Runtime) &&
		podrules.Restartable(g.in.Pod, c, newest.ExitCode)
}

// terminating reports whether the pod is terminal or being deleted, so that no more containers will start.
func (g *generator) terminating() bool {
	return g.in.Terminal || g.in.Pod.DeletionTimestamp != nil
}

// inferredInit reports whether an init container with no known state must have succeeded, because a regular container exists.
func (g *generator) inferredInit(k podrules.ContainerKind, newest *cri.ContainerStatus, st *v1.ContainerStatus) bool {
	return k == podrules.InitContainer && newest == nil && st.State.Waiting != nil &&
		podrules.RegularEverCreated(g.in.Pod, g.in.Runtime)
}

// applyWaitingReason shows why the container is not starting. Without a known reason, the existing state is more informative.
func (g *generator) applyWaitingReason(c *v1.Container, st *v1.ContainerStatus) {
	reason, message, ok := g.in.WaitingReason(c.Name)
	if !ok {
		return
	}
	if st.State.Terminated != nil {
		st.LastTerminationState = v1.ContainerState{Terminated: st.State.Terminated}
	}
	st.State = v1.ContainerState{Waiting: &v1.ContainerStateWaiting{Reason: reason, Message: message}}
}

// volumeMounts builds the mount statuses from the spec, and takes the recursive read-only mode from the newest instance.
func volumeMounts(c *v1.Container, newest *cri.ContainerStatus) []v1.VolumeMountStatus {
	var mounts []v1.VolumeMountStatus
	for i := range c.VolumeMounts {
		m := &c.VolumeMounts[i]
		st := v1.VolumeMountStatus{Name: m.Name, MountPath: m.MountPath, ReadOnly: m.ReadOnly}
		if m.ReadOnly {
			mode := v1.RecursiveReadOnlyDisabled
			if newest != nil && slices.Contains(newest.RecursiveReadOnly, path.Join("/", m.MountPath)) {
				mode = v1.RecursiveReadOnlyEnabled
			}
			st.RecursiveReadOnly = &mode
		}
		mounts = append(mounts, st)
	}
	return mounts
}

// user converts the container's user. It returns nil for out-of-range IDs, for which the API server would reject the whole status.
func user(u *v1.LinuxContainerUser) *v1.ContainerUser {
	if u == nil || slices.ContainsFunc(append([]int64{u.UID, u.GID}, u.SupplementalGroups...), func(id int64) bool { return id < 0 || id > math.MaxInt32 }) {
		return nil
	}
	return &v1.ContainerUser{Linux: u.DeepCopy()}
}
