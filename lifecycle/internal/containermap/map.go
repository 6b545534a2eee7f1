// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package containermap

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// Map stores one value per container, grouped by pod and keyed by container name or ID. It is safe for concurrent use. The zero value
// is ready to use.
type Map[T any] struct {
	mu   sync.RWMutex
	pods map[types.UID]map[string]T
}

// Set stores the value and reports whether the container had none before.
func (m *Map[T]) Set(uid types.UID, key string, value T) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, known := m.pods[uid][key]
	m.setLocked(uid, key, value)
	return !known
}

// Update calls change under the lock with the container's value, which starts as the zero value. It returns the previous value.
func (m *Map[T]) Update(uid types.UID, key string, change func(*T)) (before T) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before = m.pods[uid][key]
	after := before
	change(&after)
	m.setLocked(uid, key, after)
	return before
}

func (m *Map[T]) setLocked(uid types.UID, key string, value T) {
	if m.pods == nil {
		m.pods = map[types.UID]map[string]T{}
	}
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]T{}
	}
	m.pods[uid][key] = value
}

// Keys returns the keys of the pod's values.
func (m *Map[T]) Keys(uid types.UID) []string {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return slices.Collect(maps.Keys(m.pods[uid]))
}

// Get returns the container's value, or the zero value if it has none.
func (m *Map[T]) Get(uid types.UID, key string) T {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.pods[uid][key]
}

// Clear drops the container's value.
func (m *Map[T]) Clear(uid types.UID, key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods[uid], key)
	if len(m.pods[uid]) == 0 {
		delete(m.pods, uid)
	}
}

// Retain drops the values of containers that are not in the runtime status. The map must be keyed by container ID.
func (m *Map[T]) Retain(uid types.UID, status *cri.PodStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.pods[uid], func(id string, _ T) bool {
		return !slices.ContainsFunc(status.Containers, func(c cri.ContainerStatus) bool { return c.ID == id })
	})
}

// Forget drops the values of all of the pod's containers.
func (m *Map[T]) Forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
