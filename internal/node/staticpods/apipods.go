// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package staticpods

import (
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle"
)

// apiPods holds the pods of the API source. The engine's list cannot replace it, because the engine does not learn when that source alone
// has synced. It is safe for concurrent use.
type apiPods struct {
	mu     sync.Mutex
	pods   map[types.UID]*v1.Pod
	synced bool
}

func (a *apiPods) apply(event lifecycle.PodEvent) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch event.Type {
	case lifecycle.SourceSynced:
		a.synced = true
	case lifecycle.PodRemoved:
		delete(a.pods, event.Pod.UID)
	default:
		a.pods[event.Pod.UID] = event.Pod
	}
}

// APIPods returns the pods of the API source except mirror pods, and whether that source has synced. The manifests affect neither
// result. The pods are shared and must not be modified.
func (m *Mux) APIPods() (pods []*v1.Pod, synced bool) {
	m.apiPods.mu.Lock()
	defer m.apiPods.mu.Unlock()
	return slices.Collect(maps.Values(m.apiPods.pods)), m.apiPods.synced
}
