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

// Map stores one value per container, grouped by pod and keyed by container name or ID. It is safe for concurrent use.
type Map[T any] struct {
	mu   sync.RWMutex
	pods map[types.UID]map[string]T
}

// New returns an empty Map.
func New[T any]() *Map[T] {
	return &Map[T]{pods: map[types.UID]map[string]T{}}
}

// Set stores the value and reports whether the container had none before.
func (m *Map[T]) Set(uid types.UID, key string, value T) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]T{}
	}
	_, known := m.pods[uid][key]
	m.pods[uid][key] = value
	return !known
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
