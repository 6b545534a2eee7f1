// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/cri"
)

// containerMap stores one value per container, grouped by pod and keyed by container name or ID. It is safe for concurrent use.
type containerMap[T any] struct {
	mu   sync.RWMutex
	pods map[types.UID]map[string]T
}

func newContainerMap[T any]() *containerMap[T] {
	return &containerMap[T]{pods: map[types.UID]map[string]T{}}
}

// set stores the value and reports whether the container had none before.
func (m *containerMap[T]) set(uid types.UID, key string, value T) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]T{}
	}
	_, known := m.pods[uid][key]
	m.pods[uid][key] = value
	return !known
}

// get returns the container's value, or the zero value if it has none.
func (m *containerMap[T]) get(uid types.UID, key string) T {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.pods[uid][key]
}

func (m *containerMap[T]) clear(uid types.UID, key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods[uid], key)
	if len(m.pods[uid]) == 0 {
		delete(m.pods, uid)
	}
}

// retain drops the values of containers that are not in the runtime status. The map must be keyed by container ID.
func (m *containerMap[T]) retain(uid types.UID, status *cri.PodStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.pods[uid], func(id string, _ T) bool {
		return !slices.ContainsFunc(status.Containers, func(c cri.ContainerStatus) bool { return c.ID == id })
	})
}

func (m *containerMap[T]) forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
