// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsource

import (
	"fmt"
	"maps"
	"sync"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/admission"
)

// store is the reflector's store. It holds the latest version of every pod by UID.
type store struct {
	typedwatch.Store[*v1.Pod]

	// changed signals a change that the reader has not seen yet.
	changed chan struct{}
	// recheck signals that pods were added to unconfirmed.
	recheck chan struct{}

	mu   sync.Mutex
	pods snapshot
	// unconfirmed holds pods that a list omitted. They count as present until their deletion is confirmed.
	unconfirmed snapshot
	// held lists the new pods from such a list. They are hidden until the unconfirmed pods have been checked, because those may
	// still hold resources that the new pods need.
	held   map[types.UID]struct{}
	synced bool
}

func newStore() *store {
	s := &store{
		changed: make(chan struct{}, 1), recheck: make(chan struct{}, 1),
		pods: snapshot{}, unconfirmed: snapshot{}, held: map[types.UID]struct{}{},
	}
	s.Store = typedwatch.Store[*v1.Pod]{What: "pods", Prepare: preparePod, OnPut: s.put, OnDelete: s.remove, OnList: s.replace}
	return s
}

// read returns the current pods and whether a complete list has been seen. The map is a copy; the pods are shared.
func (s *store) read() (pods snapshot, synced bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pods = maps.Clone(s.unconfirmed)
	for uid, pod := range s.pods {
		if _, held := s.held[uid]; !held {
			pods[uid] = pod
		}
	}
	return pods, s.synced
}

// release reveals the held pods if every unconfirmed pod is in checked, the set of pods whose live read got a response.
func (s *store) release(checked map[types.UID]struct{}) {
	s.change(func() {
		for uid := range s.unconfirmed {
			if _, ok := checked[uid]; !ok {
				return
			}
		}
		clear(s.held)
	})
}

// unconfirmedPods returns the pods whose deletion still needs to be confirmed.
func (s *store) unconfirmedPods() snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.unconfirmed)
}

// confirm removes an unconfirmed pod once its deletion is confirmed.
func (s *store) confirm(uid types.UID) { s.change(func() { delete(s.unconfirmed, uid) }) }

func (s *store) put(pod *v1.Pod) {
	s.change(func() {
		s.pods[pod.UID] = pod
		delete(s.unconfirmed, pod.UID)
	})
}

// remove removes a pod by UID, leaving any other pod with the same name.
func (s *store) remove(pod *v1.Pod) { s.drop(pod.UID) }

// drop removes a pod without confirmation.
func (s *store) drop(uid types.UID) {
	s.change(func() {
		delete(s.pods, uid)
		delete(s.unconfirmed, uid)
	})
}

// replace stores a complete list and marks the source as synced. Pods that the list omits become unconfirmed instead of being
// removed, because a list can be wrong, for example while the API server's storage is being restored.
func (s *store) replace(list []*v1.Pod) {
	pods := make(snapshot, len(list))
	for _, pod := range list {
		pods[pod.UID] = pod
	}
	s.change(func() {
		for uid := range pods {
			delete(s.unconfirmed, uid)
		}
		missing := false
		for uid, pod := range s.pods {
			if _, ok := pods[uid]; !ok {
				s.unconfirmed[uid], missing = pod, true
			}
		}
		if missing {
			s.hold(pods)
			wakeup.Send(s.recheck)
		}
		s.pods, s.synced = pods, true
	})
}

// hold hides the pods that are new to the store. The caller holds mu.
func (s *store) hold(pods snapshot) {
	for uid := range pods {
		if _, known := s.pods[uid]; !known {
			s.held[uid] = struct{}{}
		}
	}
}

// change runs f under the lock and wakes the reader.
func (s *store) change(f func()) {
	s.mu.Lock()
	f()
	s.mu.Unlock()
	wakeup.Send(s.changed)
}

// Transformer implements cache.TransformingStore, so that a streamed list does not hold the untrimmed pods.
func (s *store) Transformer() cache.TransformFunc {
	return func(object any) (any, error) {
		if pod, ok := object.(*v1.Pod); ok {
			Trim(pod)
		}
		return object, nil
	}
}

// Trim drops what the node does not use: the managedFields, which often double a pod's size, and the spec of a pod that is too large.
func Trim(pod *v1.Pod) {
	pod.ManagedFields = nil
	admission.Trim(pod)
}

// preparePod validates and trims a pod from the reflector.
func preparePod(pod *v1.Pod) (*v1.Pod, error) {
	if pod.UID == "" {
		return nil, fmt.Errorf("watching pods: pod %s/%s has no UID", pod.Namespace, pod.Name)
	}
	Trim(pod)
	return pod, nil
}
