// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package evict

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/prometheus/client_golang/prometheus"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/host"
	"github.com/tombolo-dev/tombolo/internal/protocol/poll"
)

const (
	// Period is the interval between usage checks, as in the kubelet.
	Period = 10 * time.Second
	// Grace is the kubelet's grace period for a pod that exceeded a storage limit.
	Grace = time.Second
	// parallel limits concurrent measurements.
	parallel = 4
	// After a measurement, a pod is skipped for cooldownFactor times its duration, up to maxCooldown.
	cooldownFactor = 10
	maxCooldown    = 2 * time.Minute
)

// Options configure New. All fields except Polls and Registerer are required.
type Options struct {
	Usage host.UsageReader
	// Pods returns the running pods with their allocated resources. The pods are shared and must not be modified.
	Pods func() []*v1.Pod
	// Evict starts terminating a pod without blocking. It returns false if the pod is already terminating.
	Evict func(pod *v1.Pod, why Verdict) bool
	// Polls aligns the checks with other calls to the host.
	Polls      poll.Schedule
	Clock      clock.WithTicker
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Manager periodically checks pods against their storage limits.
type Manager struct {
	opts    Options
	metrics *metrics
	slots   chan struct{}

	mu sync.Mutex
	// next is when each pod may be measured again. It is zero while a measurement is in flight.
	next map[types.UID]time.Time
}

// New returns a Manager, which is idle until Run is called.
func New(o Options) *Manager {
	return &Manager{opts: o, metrics: newMetrics(o.Registerer), slots: make(chan struct{}, parallel), next: map[types.UID]time.Time{}}
}

// Run checks the pods every Period until ctx is canceled.
func (m *Manager) Run(ctx context.Context) {
	ticker := m.opts.Clock.NewTicker(Period)
	defer ticker.Stop()
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
			if m.opts.Polls.Wait(ctx) {
				m.checkPods(poll.Mark(ctx), &wg)
			}
		}
	}
}

// checkPods starts a measurement for every pod that has limits and is neither being measured nor in its cooldown.
func (m *Manager) checkPods(ctx context.Context, wg *sync.WaitGroup) {
	m.expireCooldowns()
	for _, pod := range m.opts.Pods() {
		limits := limitsOf(pod)
		if limits == (Limits{}) || !m.begin(pod.UID) {
			continue
		}
		wg.Go(func() {
			select {
			case m.slots <- struct{}{}:
				begin := m.opts.Clock.Now()
				m.checkPod(ctx, pod, limits)
				m.end(pod.UID, m.opts.Clock.Since(begin))
				<-m.slots
			case <-ctx.Done():
			}
		})
	}
}

func (m *Manager) begin(uid types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, busy := m.next[uid]; busy {
		return false
	}
	m.next[uid] = time.Time{}
	return true
}

func (m *Manager) end(uid types.UID, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.next[uid] = m.opts.Clock.Now().Add(min(cooldownFactor*took, maxCooldown))
}

func (m *Manager) expireCooldowns() {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.opts.Clock.Now()
	maps.DeleteFunc(m.next, func(_ types.UID, at time.Time) bool { return !at.IsZero() && !now.Before(at) })
}

// checkPod measures a pod's usage and evicts the pod if it exceeds a limit.
func (m *Manager) checkPod(ctx context.Context, pod *v1.Pod, limits Limits) {
	begin := m.opts.Clock.Now()
	usage, err := m.opts.Usage.PodUsage(ctx, host.Pod{UID: pod.UID, Namespace: pod.Namespace, Name: pod.Name}, limits.Storage)
	m.metrics.took.Observe(m.opts.Clock.Since(begin).Seconds())
	if err != nil {
		if ctx.Err() == nil && !errdefs.IsUnavailable(err) {
			m.opts.Logger.Warn("Failed to measure pod disk usage; skipping its storage limit check", "pod", pod.Namespace+"/"+pod.Name, "uid", pod.UID, "error", err)
		}
		return
	}
	if why, over := exceededLimit(pod, usage); over && m.opts.Evict(pod, why) {
		m.Count(Signal(why.Signal))
	}
}

// Count counts an eviction in kubelet_evictions.
func (m *Manager) Count(signal Signal) { m.metrics.evictions.WithLabelValues(string(signal)).Inc() }
