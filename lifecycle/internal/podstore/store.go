// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podstore

import (
	"maps"
	"slices"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

// Store holds the pods that the pod source reports, including terminating ones, with their desired (not allocated) resources.
type Store struct {
	mu      sync.RWMutex
	synced  bool
	desired map[types.UID]*v1.Pod
	// version counts the calls of Put and Delete.
	version uint64
	// rejected and deferred are subsets of desired. seen holds every pod for which an engine component may keep state.
	rejected, deferred, seen sets.Set[types.UID]
}

// New returns an empty Store.
func New() *Store {
	return &Store{
		desired:  map[types.UID]*v1.Pod{},
		rejected: sets.New[types.UID](), deferred: sets.New[types.UID](), seen: sets.New[types.UID](),
	}
}

// MarkSynced records that the pod source has delivered its initial list.
func (s *Store) MarkSynced() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.synced = true
}

// Synced reports whether MarkSynced was called. Until then, a pod that is missing from the store may still exist.
func (s *Store) Synced() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.synced
}

// Put stores the latest version of a pod, marks the pod as seen, and returns the previous version, if any.
func (s *Store) Put(pod *v1.Pod) (old *v1.Pod) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old = s.desired[pod.UID]
	s.desired[pod.UID] = pod
	s.version++
	s.seen.Insert(pod.UID)
	return old
}

// Delete removes a pod and its admission state. The pod stays marked as seen until PruneSeen drops it.
func (s *Store) Delete(uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.desired, uid)
	s.version++
	s.rejected.Delete(uid)
	s.deferred.Delete(uid)
}

// Version returns a number that changes whenever the desired pods do.
func (s *Store) Version() uint64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.version
}

// Get returns the desired pod with the given UID.
func (s *Store) Get(uid types.UID) (*v1.Pod, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	pod, ok := s.desired[uid]
	return pod, ok
}

// GetByName returns the desired pod with the given name. If several match, it prefers one that is not being deleted, then the newest.
func (s *Store) GetByName(namespace, name string) (found *v1.Pod, ok bool) {
	for _, pod := range s.List(func(p *v1.Pod) bool { return p.Namespace == namespace && p.Name == name }) {
		if found == nil || supersedes(pod, found) {
			found = pod
		}
	}
	return found, found != nil
}

func supersedes(a, b *v1.Pod) bool {
	if (a.DeletionTimestamp == nil) != (b.DeletionTimestamp == nil) {
		return a.DeletionTimestamp == nil
	}
	return b.CreationTimestamp.Before(&a.CreationTimestamp)
}

// List returns the desired pods that match, in no particular order. A nil match selects all pods.
func (s *Store) List(match func(*v1.Pod) bool) []*v1.Pod {
	s.mu.RLock()
	defer s.mu.RUnlock()
	pods := slices.AppendSeq(make([]*v1.Pod, 0, len(s.desired)), maps.Values(s.desired))
	return slices.DeleteFunc(pods, func(p *v1.Pod) bool { return match != nil && !match(p) })
}

// UIDs returns a snapshot of the desired UIDs, and whether the store was synced when the snapshot was taken.
func (s *Store) UIDs() (uids sets.Set[types.UID], synced bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return sets.KeySet(s.desired), s.synced
}

// MarkRejected records that admission rejected a pod. A rejected pod has no worker.
func (s *Store) MarkRejected(uid types.UID) { s.insert(s.rejected, uid) }

// Rejected reports whether admission rejected the pod.
func (s *Store) Rejected(uid types.UID) bool { return s.has(s.rejected, uid) }

// MarkDeferred records that a pod must go through admission a second time. Until then the pod has no worker.
func (s *Store) MarkDeferred(uid types.UID) { s.insert(s.deferred, uid) }

// Deferred reports whether the pod awaits its second admission check.
func (s *Store) Deferred(uid types.UID) bool { return s.has(s.deferred, uid) }

// TakeDeferred clears the pod's deferred mark and reports whether it was set.
func (s *Store) TakeDeferred(uid types.UID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.deferred.Delete(uid)
	return s.deferred.Has(uid)
}

// MarkSeen marks a pod as seen without making it desired, after the API server has confirmed its deletion.
func (s *Store) MarkSeen(uid types.UID) { s.insert(s.seen, uid) }

// Seen reports whether the pod was passed to Put, MarkSeen or ClaimOrphan and has not been pruned since.
func (s *Store) Seen(uid types.UID) bool { return s.has(s.seen, uid) }

// ListSeen returns the seen pods that match.
func (s *Store) ListSeen(match func(types.UID) bool) []types.UID {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.matchSeen(match)
}

// PruneSeen drops the seen pods that match and returns them.
func (s *Store) PruneSeen(match func(types.UID) bool) []types.UID {
	s.mu.Lock()
	defer s.mu.Unlock()
	pruned := s.matchSeen(match)
	s.seen.Delete(pruned...)
	return pruned
}

// ClaimOrphan marks the pod as seen and calls kill, unless the pod is desired. The store stays locked during the call, so a pod
// that is added concurrently either prevents the kill or is created after the orphan has terminated.
func (s *Store) ClaimOrphan(uid types.UID, kill func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, desired := s.desired[uid]; !desired {
		s.seen.Insert(uid)
		kill()
	}
}

func (s *Store) matchSeen(match func(types.UID) bool) []types.UID {
	return slices.DeleteFunc(s.seen.UnsortedList(), func(uid types.UID) bool { return !match(uid) })
}

func (s *Store) insert(set sets.Set[types.UID], uid types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	set.Insert(uid)
}

func (s *Store) has(set sets.Set[types.UID], uid types.UID) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return set.Has(uid)
}
