// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
)

// refreshes queues the pods that need a sync because an object they reference has changed.
type refreshes struct {
	wanted chan struct{} // signals the sync loop that pods may be non-empty

	mu   sync.Mutex
	pods map[types.UID]struct{}
}

func newRefreshes() *refreshes {
	return &refreshes{wanted: make(chan struct{}, 1), pods: map[types.UID]struct{}{}}
}

func (r *refreshes) take() []types.UID {
	r.mu.Lock()
	defer r.mu.Unlock()
	pods := slices.Collect(maps.Keys(r.pods))
	clear(r.pods)
	return pods
}

// Refresh wakes the workers of pods whose referenced objects or tokens have changed. It never blocks.
func (e *Engine) Refresh(pods []types.UID) {
	e.refresh.mu.Lock()
	for _, uid := range pods {
		e.refresh.pods[uid] = struct{}{}
	}
	e.refresh.mu.Unlock()
	wakeup.Send(e.refresh.wanted)
}

func (e *Engine) handleRefreshes() {
	for _, uid := range e.refresh.take() {
		if pod, ok := e.pods.Get(uid); ok && !e.pods.Rejected(uid) && !e.pods.Deferred(uid) { // an update would create a worker
			e.update(podworker.Sync, pod)
		}
	}
}
