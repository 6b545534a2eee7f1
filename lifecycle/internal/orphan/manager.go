// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package orphan

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/cri"
	"github.com/tombolo-dev/tombolo/lifecycle/internal/podstore"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
	"github.com/tombolo-dev/tombolo/lifecycle/podworker"
)

const (
	maxConcurrent     = 8                // limits live API reads and, separately, removals
	confirmTimeout    = 10 * time.Second // bounds one live API read
	confirmRetryDelay = 10 * time.Second // follows a failed live API read
	cleanupRetryDelay = time.Minute      // follows a failed stop or removal
)

// Options configure New. All fields are required.
type Options struct {
	Pods    *podstore.Store
	Workers *podworker.Workers
	PLEG    *pleg.PLEG
	// GetLive reads a pod from the API server, bypassing caches. It returns a NotFound error if the pod does not exist.
	GetLive func(ctx context.Context, namespace, name string) (*v1.Pod, error)
	// Stop stops all containers and sandboxes of a pod by the deadline.
	Stop func(ctx context.Context, pod *podworker.RuntimePod, deadline time.Time) error
	// Collect garbage-collects one pod.
	Collect func(ctx context.Context, uid types.UID) error
	// StrayGrace is the grace period for strays.
	StrayGrace time.Duration
	// Killed counts the running orphans that were killed.
	Killed prometheus.Counter
	Clock  clock.PassiveClock
	Logger *slog.Logger
}

// Manager cleans up orphans and strays.
type Manager struct {
	opts                       Options
	removal                    Removal
	confirmSlots, collectSlots *semaphore.Weighted

	mu       sync.Mutex
	inFlight map[types.UID]bool
	retries  map[types.UID]retry
}

// retry delays the next cleanup of a pod after a failure. The delay only applies while the pod's running state is the same as at
// the failure: a failed removal must not delay stopping a container that starts later.
type retry struct {
	at      time.Time
	running bool
}

func (r retry) due(running bool, now time.Time) bool {
	return r.running != running || !now.Before(r.at)
}

// New returns a Manager.
func New(o Options) *Manager {
	return &Manager{
		opts: o, confirmSlots: semaphore.NewWeighted(maxConcurrent), collectSlots: semaphore.NewWeighted(maxConcurrent),
		removal: Removal{Pods: o.Pods, Workers: o.Workers, PLEG: o.PLEG}, inFlight: map[types.UID]bool{}, retries: map[types.UID]retry{},
	}
}

// Sync starts, in wg, the cleanup of every orphan and stray among the runtime's pods. The desired set must be complete.
func (m *Manager) Sync(ctx context.Context, wg *sync.WaitGroup, pods []pleg.PodRecord, desired sets.Set[types.UID]) {
	for _, p := range pods {
		switch {
		case p.Running && m.opts.Workers.Finished(p.UID):
			m.start(wg, p, func() { m.stopStray(ctx, p) })
		case !desired.Has(p.UID) && !m.opts.Workers.Known(p.UID):
			m.start(wg, p, func() { m.cleanUpOrphan(ctx, p) })
		}
	}
}

// Retain drops the retry state of all pods that are not in keep.
func (m *Manager) Retain(keep sets.Set[types.UID]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.retries, func(uid types.UID, _ retry) bool { return !keep.Has(uid) })
}

// InFlight reports whether a cleanup of the pod is in progress.
func (m *Manager) InFlight(uid types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.inFlight[uid]
}

// ReplacedBy returns the running static pods without a worker that the given static pod replaces. An earlier node process started
// them, and their manifest changed while no node process was running.
func (m *Manager) ReplacedBy(pod *v1.Pod) []pleg.PodRecord {
	pods, _, _ := m.opts.PLEG.Observation()
	return slices.DeleteFunc(pods, func(p pleg.PodRecord) bool { return !replaces(pod, p) || m.opts.Workers.Known(p.UID) })
}

func replaces(pod *v1.Pod, old pleg.PodRecord) bool {
	return old.Static && old.Running && old.Namespace == pod.Namespace && old.Name == pod.Name && old.UID != pod.UID
}

// Kill hands a running orphan to a pod worker for termination, unless the pod has become desired. It does not query the API server.
// The pod gets its own grace period, because it was deleted while no node process could act on that.
func (m *Manager) Kill(p pleg.PodRecord) {
	observed, _ := m.opts.PLEG.Get(p.UID) // returns the last good observation on error
	pod, _ := cri.RestorePod(observed)    // termination reports unreadable annotations
	grace := podrules.GracePeriod(pod, v1.DefaultTerminationGracePeriodSeconds*time.Second)
	m.opts.Pods.ClaimOrphan(p.UID, func() {
		m.opts.Logger.Info("Killing orphaned pod", "grace", grace, "pod", p.Namespace+"/"+p.Name, "uid", p.UID)
		m.opts.Killed.Inc()
		m.opts.Workers.Update(podworker.Update{Type: podworker.Kill, Grace: &grace, Runtime: runtimePod(p)})
	})
}

// Removal decides which pods may be garbage-collected. It is separate from Manager, which depends on the collector.
type Removal struct {
	Pods    *podstore.Store
	Workers *podworker.Workers
	PLEG    *pleg.PLEG
	// PartialSource also protects an unknown pod that is not in the runtime, whose deletion Sync never confirms.
	PartialSource bool
}

// Removable implements gc.PodState. A runtime pod that this process never saw is not removable until Sync has confirmed its deletion.
func (r Removal) Removable(uid types.UID) (removable, known bool) {
	_, desired := r.Pods.Get(uid)
	known = desired || r.Workers.Known(uid)
	neverSeen := !known && !r.Pods.Seen(uid)
	if !r.Pods.Synced() || neverSeen && (r.PartialSource || r.mayBeInRuntime(uid)) {
		return false, known
	}
	return r.Workers.ContentRemovable(uid, desired), known
}

func (r Removal) mayBeInRuntime(uid types.UID) bool {
	pods, _, observed := r.PLEG.Observation()
	return !observed || slices.ContainsFunc(pods, func(p pleg.PodRecord) bool { return p.UID == uid })
}

// start runs cleanUp in wg, unless the pod is waiting for a retry or already has a cleanup in flight.
func (m *Manager) start(wg *sync.WaitGroup, p pleg.PodRecord, cleanUp func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.inFlight[p.UID] || !m.retries[p.UID].due(p.Running, m.opts.Clock.Now()) {
		return
	}
	m.inFlight[p.UID] = true
	wg.Go(func() {
		cleanUp()
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.inFlight, p.UID)
	})
}

// retryAfter delays the pod's next cleanup and returns the log level for the failure: Warn for the pod's first one, then Debug.
func (m *Manager) retryAfter(p pleg.PodRecord, delay time.Duration) slog.Level {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, repeated := m.retries[p.UID]
	m.retries[p.UID] = retry{at: m.opts.Clock.Now().Add(delay), running: p.Running}
	if repeated {
		return slog.LevelDebug
	}
	return slog.LevelWarn
}

func (m *Manager) stopStray(ctx context.Context, p pleg.PodRecord) {
	if !m.opts.PLEG.MayRun(p.UID) { // the pod stopped after the caller listed it
		return
	}
	log := m.opts.Logger.With("pod", p.Namespace+"/"+p.Name, "uid", p.UID)
	log.Info("Stopping stray containers of a terminated pod")
	if err := m.opts.Stop(ctx, runtimePod(p), m.opts.Clock.Now().Add(m.opts.StrayGrace)); err != nil && ctx.Err() == nil {
		log.Warn("Failed to stop stray containers of a terminated pod", "error", err, "again_in", cleanupRetryDelay)
		m.retryAfter(p, cleanupRetryDelay)
	}
}

func (m *Manager) cleanUpOrphan(ctx context.Context, p pleg.PodRecord) {
	switch {
	case !p.Running && m.opts.Pods.Seen(p.UID):
		m.collect(ctx, p)
	case !m.confirmDeleted(ctx, p):
	case p.Running:
		m.Kill(p)
	default:
		m.opts.Pods.MarkSeen(p.UID)
		m.collect(ctx, p)
	}
}

// confirmDeleted reports whether a live read shows that the API server has no pod with this UID.
func (m *Manager) confirmDeleted(ctx context.Context, p pleg.PodRecord) bool {
	if m.confirmSlots.Acquire(ctx, 1) != nil {
		return false
	}
	defer m.confirmSlots.Release(1)
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	pod, err := m.opts.GetLive(ctx, p.Namespace, p.Name)
	if err != nil && !errdefs.IsNotFound(err) {
		m.opts.Logger.Log(ctx, m.retryAfter(p, confirmRetryDelay), "Failed to confirm pod deletion; keeping its containers",
			"pod", p.Namespace+"/"+p.Name, "uid", p.UID, "error", err)
		return false
	}
	return err != nil || pod.UID != p.UID
}

func (m *Manager) collect(ctx context.Context, p pleg.PodRecord) {
	if m.collectSlots.Acquire(ctx, 1) != nil {
		return
	}
	defer m.collectSlots.Release(1)
	if removable, _ := m.removal.Removable(p.UID); !removable {
		return
	}
	// An unreachable host is logged once elsewhere, not for each pod.
	if err := m.opts.Collect(ctx, p.UID); err != nil && ctx.Err() == nil && !errdefs.IsUnavailable(err) {
		m.opts.Logger.Log(ctx, m.retryAfter(p, cleanupRetryDelay), "Failed to garbage-collect a deleted pod",
			"uid", p.UID, "error", err, "again_in", cleanupRetryDelay)
	}
	m.opts.PLEG.RequestRelist(p.UID)
}

func runtimePod(p pleg.PodRecord) *podworker.RuntimePod {
	return &podworker.RuntimePod{UID: p.UID, Namespace: p.Namespace, Name: p.Name}
}
