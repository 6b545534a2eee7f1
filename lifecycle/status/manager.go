// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/util/wakeup"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Options configure NewManager. All fields except Registerer are required.
type Options struct {
	Sink Sink
	// CouldHaveRunningContainers reports whether any container of the pod may be running. It must not block.
	CouldHaveRunningContainers func(types.UID) bool
	Clock                      clock.WithTicker
	Logger                     *slog.Logger
	Registerer                 prometheus.Registerer
}

const (
	// parallel limits how many pods are written concurrently.
	parallel = 16
	// callTimeout bounds each call to the Sink.
	callTimeout = 30 * time.Second
	// resyncPeriod is the interval of the full pass over all pods, as in the kubelet.
	resyncPeriod = 10 * time.Second
	// batchDelay is how long SetSoon waits for a following status.
	batchDelay = 2 * time.Second
	// observeDelay keeps a conflict with another status writer from becoming a busy loop.
	observeDelay = time.Second
	// maxWatchLag is how long the watch may lag behind the cached pod before the Manager reads the pod from the API server.
	maxWatchLag = 10 * time.Second
	// Exponential backoff after a failed API call. The kubelet retries every 10 s.
	initialBackoff = 250 * time.Millisecond
	maxBackoff     = 10 * time.Second
)

// Manager caches the latest status of each pod and writes it to the API server, retrying until it is accepted.
type Manager struct {
	opts    Options
	metrics *metrics
	// wake signals Run that there is work. Its capacity is one.
	wake chan struct{}

	mu   sync.Mutex
	pods map[types.UID]*entry
	// early holds the latest observed copies of pods that have no status set yet.
	early map[types.UID]*v1.Pod
	// ready is the FIFO queue of pods to sync.
	ready []types.UID
	// invalidSince holds, per pod, when the first of a series of invalid statuses was dropped.
	invalidSince map[types.UID]time.Time
	// unreachable is set between SetUnreachable and SetReachable.
	unreachable bool
}

// entry is the Manager's state for one pod. Manager.mu guards it.
type entry struct {
	uid  types.UID
	name types.NamespacedName
	// status is the latest status; it is replaced, never mutated. version counts updates, and sent is the last version that
	// the API server accepted.
	status        v1.PodStatus
	version, sent uint64
	// changed is the time of the oldest change that no write has picked up, or zero.
	changed time.Time
	// finished is set once the pod's resources are released, so that the Pod object may be deleted.
	finished bool
	// gone is set if no Pod object with this UID exists.
	gone bool
	// withheld is set while a terminal phase waits for the last container to stop.
	withheld bool
	// api is the latest copy of the Pod from the watch or an API response. A copy without a resourceVersion is a static pod.
	api *v1.Pod
	// behind is when the watch last delivered a copy older than api. A newer copy or an API response resets it to zero.
	behind time.Time
	// accepted is the status that the last write returned. It may lack fields that an older API server drops.
	accepted *v1.PodStatus

	queued, syncing bool
	// again is set if the pod was enqueued while a sync was in flight.
	again bool
	// due is the time of the next scheduled sync, or zero. failures and backoff cover the attempts since the last success.
	due      time.Time
	failures int
	backoff  wait.Backoff
}

// NewManager returns a Manager. It writes nothing until Run is called.
func NewManager(o Options) *Manager {
	return &Manager{
		opts:         o,
		metrics:      newMetrics(o.Registerer),
		wake:         make(chan struct{}, 1),
		pods:         map[types.UID]*entry{},
		early:        map[types.UID]*v1.Pod{},
		invalidSince: map[types.UID]time.Time{},
	}
}

// Get returns the pod's latest status, which may not have been written yet.
func (m *Manager) Get(uid types.UID) (v1.PodStatus, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.pods[uid]
	if e == nil {
		return v1.PodStatus{}, false
	}
	return *e.status.DeepCopy(), true
}

// Phase returns the phase of the pod's latest status, or "" if it has none.
func (m *Manager) Phase(uid types.UID) v1.PodPhase {
	m.mu.Lock()
	defer m.mu.Unlock()
	if e := m.pods[uid]; e != nil {
		return e.status.Phase
	}
	return ""
}

// Set caches a pod's status and schedules a write; updates before that write are coalesced. A terminal phase and the start time
// never change once set. A status that revives a non-restartable terminated container is dropped, unless such statuses persist
// for several seconds. An unchanged status is not written, unless the pod is being deleted.
func (m *Manager) Set(pod *v1.Pod, st v1.PodStatus) {
	m.update(pod, false, func(*v1.PodStatus) v1.PodStatus { return *st.DeepCopy() }, m.enqueue)
}

// SetSoon is like Set, but delays the write by up to two seconds to coalesce it with a status that is expected to follow.
func (m *Manager) SetSoon(pod *v1.Pod, st v1.PodStatus) {
	m.update(pod, false, func(*v1.PodStatus) v1.PodStatus { return *st.DeepCopy() }, func(e *entry) {
		m.schedule(e, batchDelay)
		wakeup.Send(m.wake)
	})
}

// Finish finalizes the pod's status (a terminal phase, all containers terminated) and records that its resources are released.
// If the pod is being deleted, the Manager then deletes the Pod object once the API server has accepted the terminal phase.
// Finish is idempotent and also applies to rejected pods.
func (m *Manager) Finish(pod *v1.Pod) {
	m.update(pod, true, func(last *v1.PodStatus) v1.PodStatus { return final(pod, last, m.opts.Clock.Now()) }, m.enqueue)
}

// update replaces the pod's status with the result of change, which must be a fresh copy, and calls enqueue to get it written.
func (m *Manager) update(pod *v1.Pod, finish bool, change func(last *v1.PodStatus) v1.PodStatus, enqueue func(*entry)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.pods[pod.UID]
	last := &pod.Status
	if e != nil {
		last = &e.status
	}
	log := m.opts.Logger.With("pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID)
	next := change(last)
	if m.dropInvalid(pod, last, &next) {
		return
	}
	m.enforceInvariants(pod, last, &next)
	m.metrics.countTerminations(last, &next)
	if last.Phase != next.Phase {
		log.Info("Pod phase changed", "from", last.Phase, "to", next.Phase, "reason", next.Reason)
	}
	if e == nil {
		e = m.addEntry(pod)
	} else if equal(&e.status, &next) && !e.withheld && !finish && pod.DeletionTimestamp == nil {
		return
	}
	e.finished = e.finished || finish
	e.status = next
	e.version++
	if e.changed.IsZero() {
		e.changed = m.opts.Clock.Now()
	}
	enqueue(e)
}

// addEntry starts tracking a pod. The caller's copy of the pod may be older than one that Observe has seen.
func (m *Manager) addEntry(pod *v1.Pod) *entry {
	e := &entry{uid: pod.UID, name: types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, api: pod}
	if seen := m.early[pod.UID]; seen != nil && !isOlder(seen, pod) {
		e.api = seen
	}
	delete(m.early, pod.UID)
	m.pods[pod.UID] = e
	return e
}

// enforceInvariants restores the fields of next that must not change or regress, and normalizes it.
func (m *Manager) enforceInvariants(pod *v1.Pod, last, next *v1.PodStatus) {
	for _, known := range []*v1.PodStatus{&pod.Status, last} {
		if podrules.Terminal(known.Phase) && known.Phase != next.Phase {
			next.Phase, next.Reason, next.Message = known.Phase, known.Reason, known.Message
			break
		}
	}
	next.ObservedGeneration = max(next.ObservedGeneration, last.ObservedGeneration, pod.Generation)
	if last.StartTime != nil && !last.StartTime.IsZero() {
		next.StartTime = last.StartTime.DeepCopy()
	}
	keepTransitionTimes(next.Conditions, last.Conditions, m.opts.Clock.Now())
	normalize(pod, next)
}

// Observe records the latest copy of a pod from the API server. It schedules a write if another writer changed the node's
// fields, and the deletion if the Pod object may be deleted. For a pod with no status set, it only stores the copy.
func (m *Manager) Observe(pod *v1.Pod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.pods[pod.UID]
	if e == nil {
		if !isOlder(pod, m.early[pod.UID]) {
			m.early[pod.UID] = pod
		}
		return
	}
	if isOlder(pod, e.api) { // usually the watch lags behind the Manager's writes, but an etcd restore also resets resource versions
		e.behind = m.opts.Clock.Now()
		m.schedule(e, maxWatchLag)
		wakeup.Send(m.wake)
		return
	}
	e.api, e.behind = pod, time.Time{}
	switch {
	case e.gone, e.mayDelete():
		e.gone = false
		m.enqueue(e)
	case e.version == e.sent && e.differs():
		m.schedule(e, observeDelay)
		wakeup.Send(m.wake)
	}
}

// Forget drops a pod's state, so that the next status set for it inherits nothing.
func (m *Manager) Forget(uid types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pods, uid)
	delete(m.invalidSince, uid)
	delete(m.early, uid)
}

// Retain drops the state of all pods that are not in desired.
func (m *Manager) Retain(desired sets.Set[types.UID]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.pods, func(uid types.UID, _ *entry) bool { return !desired.Has(uid) })
	maps.DeleteFunc(m.invalidSince, func(uid types.UID, _ time.Time) bool { return !desired.Has(uid) })
	maps.DeleteFunc(m.early, func(uid types.UID, _ *v1.Pod) bool { return !desired.Has(uid) })
}

// known returns the cached Pod to base the next patch on. It returns nil if the pod must be read first: the copy is not from the
// API server, the last call failed with an unknown effect, or the watch has not caught up with the copy.
func (e *entry) known(now time.Time) *v1.Pod {
	lost := !e.behind.IsZero() && now.Sub(e.behind) >= maxWatchLag
	if e.api.ResourceVersion == "" || e.failures > 0 || lost {
		return nil
	}
	return e.api
}

// differs reports whether another writer has changed the node's status fields since the last write.
func (e *entry) differs() bool {
	return e.accepted != nil && !equal(&e.api.Status, e.accepted)
}

// mayDelete reports whether the cached state allows deleting the Pod object.
func (e *entry) mayDelete() bool {
	return e.finished && e.api.DeletionTimestamp != nil && podrules.Terminal(e.api.Status.Phase)
}

// isOlder reports whether a has an older resourceVersion than b. It returns false if the versions are not comparable.
func isOlder(a, b *v1.Pod) bool {
	if b == nil {
		return false
	}
	order, err := resourceversion.CompareResourceVersion(a.ResourceVersion, b.ResourceVersion)
	return err == nil && order < 0
}
