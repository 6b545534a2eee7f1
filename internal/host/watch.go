// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// WatchRequest configures WatchPods.
type WatchRequest struct {
	// Labels select the sandboxes and containers of one node in one cluster.
	Labels map[string]string
	// DigestPeriod is how often a digest is sent when nothing changes.
	DigestPeriod time.Duration
}

// PodsChanged is a watch event that lists every pod that changed in the runtime since the previous event. The first event of a
// watch lists all pods.
type PodsChanged struct {
	// UIDs are the pods in which a sandbox or container was added, was removed or changed state.
	UIDs []types.UID
	// Digests holds the PodsDigest of each pod in UIDs after the change (of no objects if the pod is gone).
	Digests []uint64
	// Digest is the PodsDigest of all watched objects after the change. A node whose cache has a different digest must relist.
	Digest uint64
}

// PodWatcher relists the runtime on the host, so that an idle node causes little traffic on the link.
type PodWatcher interface {
	// WatchPods calls changed sequentially for the initial list, for every change and for every periodic digest. It returns when
	// ctx is done, when the link or the runtime fails (Unavailable), or when changed returns an error.
	WatchPods(ctx context.Context, req WatchRequest, changed func(PodsChanged) error) error
}

// ObjectState is the state of a sandbox or container in a CRI list response.
type ObjectState struct {
	ID string
	// State is the numeric value of a PodSandboxState or ContainerState.
	State int32
}

// PodsDigest returns an order-independent hash of the objects' IDs and states that is stable across versions. It sorts objects.
func PodsDigest(objects []ObjectState) uint64 {
	slices.SortFunc(objects, func(a, b ObjectState) int { return strings.Compare(a.ID, b.ID) })
	h := fnv.New64a()
	for _, o := range objects {
		fmt.Fprintf(h, "%s=%d\n", o.ID, o.State)
	}
	return h.Sum64()
}
