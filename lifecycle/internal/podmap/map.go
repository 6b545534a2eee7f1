// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podmap

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Map is a map keyed by pod UID that is safe for concurrent use. The zero value is ready to use.
type Map[T any] struct{ byUID sync.Map }

// Get returns the pod's value, or the zero value if it has none.
func (m *Map[T]) Get(uid types.UID) (value T, known bool) {
	stored, _ := m.byUID.Load(uid)
	value, known = stored.(T)
	return value, known
}

// Set replaces the pod's value.
func (m *Map[T]) Set(uid types.UID, value T) { m.byUID.Store(uid, value) }

// Add stores the value unless the pod has one, and reports whether it did.
func (m *Map[T]) Add(uid types.UID, value T) bool {
	_, known := m.byUID.LoadOrStore(uid, value)
	return !known
}

// Forget removes the pod's value.
func (m *Map[T]) Forget(uid types.UID) { m.byUID.Delete(uid) }
