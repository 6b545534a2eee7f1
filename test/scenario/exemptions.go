// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// exemptions record the operations of a history that allow a correct node to stop a container or skip its hook.
type exemptions struct {
	mu   sync.Mutex
	pods map[types.UID]bool
	// names holds containers by pod and name; lost holds single instances.
	names map[containerName]bool
	lost  map[string]bool
	// affectedPods holds the pods with a container that was lost, or that is killed and not restarted.
	affectedPods map[types.UID]bool
}

// containerName identifies a container of a pod across restarts.
type containerName struct {
	uid  types.UID
	name string
}

func newExemptions() *exemptions {
	return &exemptions{
		pods: map[types.UID]bool{}, names: map[containerName]bool{}, lost: map[string]bool{},
		affectedPods: map[types.UID]bool{},
	}
}

// all allows every stop of the pod's containers from now on.
func (e *exemptions) all(uid types.UID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.pods[uid] = true
}

// container allows every stop of one container from now on.
func (e *exemptions) container(uid types.UID, name string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.names[containerName{uid, name}] = true
}

// lose records that the container's state is unknown. The node may stop it without its hook, which may terminate its pod.
func (e *exemptions) lose(uid types.UID, id string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.lost[id], e.affectedPods[uid] = true, true
}

// mayEnd records that a container may be killed permanently, which may terminate its pod.
func (e *exemptions) mayEnd(uid types.UID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.affectedPods[uid] = true
}

// mayStop reports whether an exemption allows stopping the container.
func (e *exemptions) mayStop(uid types.UID, name, id string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pods[uid] || e.names[containerName{uid, name}] || e.lost[id]
}

// mayTerminatePod reports whether the loss or the kill of a container may terminate the pod.
func (e *exemptions) mayTerminatePod(uid types.UID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.affectedPods[uid]
}

// noHook reports whether the container's hook may be skipped.
func (e *exemptions) noHook(id string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.lost[id]
}
