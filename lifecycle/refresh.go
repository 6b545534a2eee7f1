// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
)

// refreshes queues the pods that need a sync because an object they reference has changed.
type refreshes struct {
	wanted chan struct{} // signals the sync loop that pods may be non-empty

	mu   sync.Mutex
	pods sets.Set[types.UID]
}

func newRefreshes() *refreshes {
	return &refreshes{wanted: make(chan struct{}, 1), pods: sets.Set[types.UID]{}}
}

func (r *refreshes) take() []types.UID {
	r.mu.Lock()
	defer r.mu.Unlock()
	pods := r.pods.UnsortedList()
	clear(r.pods)
	return pods
}

// Refresh wakes the workers of pods whose referenced objects or tokens have changed. It never blocks.
func (e *Engine) Refresh(pods []types.UID) {
	e.refresh.mu.Lock()
	e.refresh.pods.Insert(pods...)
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
