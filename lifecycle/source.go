// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/lifecycle/volume"
)

// PodEventType is the kind of change to a desired pod.
type PodEventType int

// Pod event types. SourceSynced carries no pod and is sent once, after all pods of the source's initial list have been delivered.
// Until then, a pod that has not been delivered may still exist.
const (
	PodAdded PodEventType = iota
	PodUpdated
	PodReconciled
	PodRemoved
	SourceSynced
)

// String returns the type's name as used in logs.
func (t PodEventType) String() string {
	return [...]string{"added", "updated", "reconciled", "removed", "synced"}[t]
}

// PodEvent is one change to the desired state. The pod is shared and must not be modified.
type PodEvent struct {
	Type PodEventType
	// Pod is the latest version of the pod. For PodRemoved it is the last version seen.
	Pod *v1.Pod
}

// PodSource provides the desired pods. Pods are identified by UID, so a pod recreated under the same name is a different pod.
type PodSource interface {
	// Run watches pods until ctx is canceled. It retries indefinitely and never treats a failed list as an empty one.
	Run(ctx context.Context)
	// Events delivers changes in order. Within one snapshot the order is removals, additions, updates, reconciles.
	Events() <-chan PodEvent
	// Live reads a pod from the API server, bypassing caches. It returns a NotFound error if the pod does not exist.
	Live(ctx context.Context, namespace, name string) (*v1.Pod, error)
}

// Objects reads the API objects that pods reference. The implementation must call Engine.Refresh when an object that was read for
// a pod changes.
type Objects interface {
	volume.Objects
	// Expect starts fetching the objects that a pod needs for its environment variables and image pulls, ahead of their first read.
	Expect(pod *v1.Pod)
	// Forget drops the objects cached for a terminated pod.
	Forget(uid types.UID)
}

// Machine provides the current state of the host. Its methods return the results of the last poll. Only AwaitClockOffset blocks.
type Machine interface {
	// Facts returns the latest machine info, or nil before the host's first response.
	Facts() *host.Facts
	// RuntimeReady returns nil if the runtime last reported the RuntimeReady condition as true.
	RuntimeReady() error
	// NetworkReady returns nil if the runtime last reported the NetworkReady condition as true.
	NetworkReady() error
	// HostIPs returns the addresses for status.hostIPs, at most one per IP family.
	HostIPs() []string
	// ClockOffset returns how far the host's clock is ahead of the local clock.
	ClockOffset() time.Duration
	// ClockOffsetKnown reports whether ClockOffset was measured since the last outage.
	ClockOffsetKnown() bool
	// AwaitClockOffset waits for a limited time until ClockOffsetKnown is true.
	AwaitClockOffset(ctx context.Context)
	// RoundTrip returns the round-trip time to the host, or zero if it is unknown.
	RoundTrip() time.Duration
}
