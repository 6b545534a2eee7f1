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

// containerFlags stores one boolean per container ID, grouped by pod. It is safe for concurrent use.
type containerFlags struct {
	mu   sync.Mutex
	pods map[types.UID]map[string]bool
}

func newContainerFlags() *containerFlags {
	return &containerFlags{pods: map[types.UID]map[string]bool{}}
}

// set stores the flag and reports whether the container had none before.
func (m *containerFlags) set(uid types.UID, id string, value bool) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pods[uid] == nil {
		m.pods[uid] = map[string]bool{}
	}
	_, known := m.pods[uid][id]
	m.pods[uid][id] = value
	return !known
}

func (m *containerFlags) get(uid types.UID, id string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pods[uid][id]
}

// retain drops the flags of containers that are not in the runtime status.
func (m *containerFlags) retain(uid types.UID, status *cri.PodStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.pods[uid], func(id string, _ bool) bool {
		return !slices.ContainsFunc(status.Containers, func(c cri.ContainerStatus) bool { return c.ID == id })
	})
}

func (m *containerFlags) forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
}
