// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package objects

import (
	"fmt"
	"math"
	"runtime/debug"
	"sync"

	"golang.org/x/sync/semaphore"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	// maxPodBytes bounds the ConfigMaps and Secrets of one pod.
	maxPodBytes = 32 << 20
	// watchBytes is what an object counts besides its encoded size.
	watchBytes = 16 << 10
	// keyBytes is what each key counts besides its encoded size.
	keyBytes = 100
	// parallelLoads limits the first reads in flight, whose sizes are not known yet.
	parallelLoads = 32
)

var errPodQuota = fmt.Errorf("the ConfigMaps and Secrets that the pod references exceed %d MiB: "+
	"reference fewer or smaller objects, or use an image volume", maxPodBytes>>20)

// maxNodeBytes bounds the objects of all pods: 64 MiB with the chart's memory limit. With its watch's buffer, an object occupies up to
// three times what it counts, and so the cache up to half of the Go runtime's limit.
func maxNodeBytes() int { return int(min(debug.SetMemoryLimit(-1)/6, 1<<30)) }

// quota bounds the cached ConfigMaps and Secrets. Above a limit, it evicts the largest object of the pod that uses the most. For the node's
// limit, that pod is from the namespace that uses the most, so that many modest pods cannot displace those of another tenant.
type quota struct {
	loads *semaphore.Weighted

	// mu also guards the watches of both kinds, because an object of one kind can evict one of the other.
	mu         sync.Mutex
	max, total int
	byPod      map[types.UID]int
	held       sets.Set[*usage]
}

// usage is one object's part of the quota.
type usage struct {
	namespace string
	// pods maps each pod that read the object to whether it mounts the object as a volume. It must not gain or lose a pod while it is held.
	pods map[types.UID]bool
	// size is what the object counts, or counted when it was evicted. It is zero until the API server has responded.
	size int
	// evict drops the object and its watch.
	evict func(cause error)
}

func newQuota(maxBytes int) *quota {
	return &quota{loads: semaphore.NewWeighted(parallelLoads), max: maxBytes, byPod: map[types.UID]int{}, held: sets.New[*usage]()}
}

// hold counts an object with a new size, and evicts objects, possibly this one, until the limits are met.
func (q *quota) hold(u *usage, size int) {
	q.release(u)
	u.size = size
	q.held.Insert(u)
	q.count(u, size)
	for q.total > min(q.max, maxPodBytes) {
		victim := q.heaviest(u, metav1.NamespaceAll)
		cause := errPodQuota
		if q.weight(victim) <= maxPodBytes {
			if q.total <= q.max {
				return
			}
			victim = q.heaviest(u, q.heaviestNamespace())
			cause = fmt.Errorf("the ConfigMaps and Secrets of the node's pods exceed %d MiB, and this pod's namespace has the most: "+
				"reference fewer or smaller objects, or raise the node pod's memory limit", q.max>>20)
		}
		q.release(victim)
		victim.evict(cause)
	}
}

// release stops counting an object. It is idempotent.
func (q *quota) release(u *usage) {
	if q.held.Has(u) {
		q.held.Delete(u)
		q.count(u, -u.size)
	}
}

func (q *quota) count(u *usage, bytes int) {
	q.total += bytes
	for uid := range u.pods {
		q.byPod[uid] += bytes
		if q.byPod[uid] == 0 {
			delete(q.byPod, uid)
		}
	}
}

// weight returns the bytes of the object's most modest pod, so that a pod is not harmed by sharing an object.
func (q *quota) weight(u *usage) int {
	least := math.MaxInt
	for uid := range u.pods {
		least = min(least, q.byPod[uid])
	}
	return least
}

// heaviestNamespace returns the namespace whose held objects count the most.
func (q *quota) heaviestNamespace() (heaviest string) {
	bytes := map[string]int{}
	for u := range q.held {
		bytes[u.namespace] += u.size
		if bytes[u.namespace] > bytes[heaviest] {
			heaviest = u.namespace
		}
	}
	return heaviest
}

// heaviest returns the namespace's held object with the highest weight and then size. The size of newest counts twice: a pod that reads one
// similar object after another must fail, instead of cycling them through the cache.
func (q *quota) heaviest(newest *usage, namespace string) (victim *usage) {
	var maxWeight, maxSize int
	for u := range q.held {
		if namespace != metav1.NamespaceAll && u.namespace != namespace {
			continue
		}
		weight, size := q.weight(u), u.size
		if u == newest {
			size *= 2
		}
		if weight > maxWeight || weight == maxWeight && size > maxSize {
			victim, maxWeight, maxSize = u, weight, size
		}
	}
	return victim
}

// hasRoom reports whether an evicted object is worth reading again. A new pod may take the room from pods that use more.
func (q *quota) hasRoom(u *usage, newPod bool) bool {
	return q.weight(u)+u.size <= maxPodBytes && (newPod || q.total+u.size <= q.max)
}
