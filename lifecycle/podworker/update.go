// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"context"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// UpdateType is the reason for an Update, like the kubelet's SyncPodType.
type UpdateType int

// Update types. Sync requests a sync without a spec change, and Kill terminates the pod.
const (
	Create UpdateType = iota
	Change
	Sync
	Kill
)

// String returns the kubelet's name of the operation, as in kubelet_pod_worker_duration_seconds.
func (t UpdateType) String() string {
	return [...]string{"create", "update", "sync", "kill"}[t]
}

// RuntimePod identifies a pod that exists in the runtime but not in the API server. It is known only from CRI labels and annotations.
type RuntimePod struct {
	UID       types.UID
	Namespace string
	Name      string
}

// Update requests work on one pod.
type Update struct {
	Type UpdateType
	// Pod is the latest spec. It is shared and must not be modified. It is nil only for an orphan.
	Pod *v1.Pod
	// Runtime identifies an orphan and is only valid with Kill. If the worker knows the pod's spec, the spec is used instead.
	Runtime *RuntimePod
	// Grace overrides the grace period of a Kill. It can only shorten that of an earlier update.
	Grace *time.Duration
	// Deadline, unless it is zero, ends the grace period of a Kill even if an outage has taken part of it.
	Deadline time.Time
	// Removed marks the Kill of a pod whose API object is gone.
	Removed bool

	// linkDown is set if the host was unreachable when a forced deletion arrived.
	linkDown bool
}

// Grace is the time that a pod gets to terminate. The fields are those of termination.Request.
type Grace struct {
	Period   time.Duration
	Deadline time.Time
}

func (u *Update) terminal() bool { return u.Pod != nil && podrules.Terminal(u.Pod.Status.Phase) }

// forced reports whether the update's grace period comes from a forced deletion.
func (u *Update) forced() bool {
	return u.Removed || u.Grace == nil && u.Pod != nil && ptr.Deref(u.Pod.DeletionGracePeriodSeconds, 1) == 0
}

func (u *Update) orphan() bool { return u.Pod == nil && u.Runtime != nil }

func (u *Update) uid() types.UID {
	if u.Pod != nil {
		return u.Pod.UID
	}
	return u.Runtime.UID
}

// Steps implements the work of each phase. A step's context is canceled when an update makes the step obsolete or the process
// shuts down. A step is retried until it succeeds and must be idempotent. status is newer than any change made by earlier steps.
type Steps interface {
	// SyncPod reconciles the pod with its spec.
	SyncPod(ctx context.Context, u UpdateType, pod *v1.Pod, status *cri.PodStatus) (Outcome, error)
	// SyncTerminatingPod stops all containers within the grace period. It only succeeds if a status newer than its own calls shows that
	// no container is running.
	SyncTerminatingPod(ctx context.Context, pod *v1.Pod, status *cri.PodStatus, grace Grace) error
	// SyncTerminatingRuntimePod is SyncTerminatingPod for an orphan.
	SyncTerminatingRuntimePod(ctx context.Context, pod *RuntimePod, grace Grace) error
	// SyncTerminatedPod releases the pod's resources and finalizes its status.
	SyncTerminatedPod(ctx context.Context, pod *v1.Pod, status *cri.PodStatus) error
}

// Outcome is the result of SyncPod.
type Outcome struct {
	// Terminal is true if the pod completed on its own and must be terminated.
	Terminal bool
	// Acted is when the sync last changed the runtime, or zero if it did not. The next step waits for a newer runtime status.
	Acted time.Time
	// WakeAt, if not zero, is the latest time for the next sync, even if no update arrives.
	WakeAt time.Time
}

// Cache provides the runtime status of pods. The PLEG implements it.
type Cache interface {
	// MayRun reports whether the pod, as last listed, may have a running sandbox or container.
	MayRun(uid types.UID) bool
	// GetNewerThan blocks until it has a status of the pod that was observed after t, or until ctx is canceled.
	GetNewerThan(ctx context.Context, uid types.UID, t time.Time) (*cri.PodStatus, error)
}
