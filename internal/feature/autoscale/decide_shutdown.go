// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package autoscale

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/pool/drain"
)

const (
	// taintToBeDeleted keeps DaemonSets from recreating their evicted pods, unless they tolerate every taint.
	taintToBeDeleted = "ToBeDeletedByClusterAutoscaler"
	// waveSteps is the number of steps in which a wave repeats denied evictions and waits for volumes. It is no duration, so that an
	// outage of the autoscaler cannot use it up.
	waveSteps = 15
)

// shutdown records the termination of the pods that remain on a machine in the phase deleting.
type shutdown struct {
	Wave  int `json:"wave,omitempty"`
	Steps int `json:"steps,omitempty"`
	// Newest is the latest creation time among the wave's pods at its start. Later pods are replacements, which the wave ignores.
	Newest time.Time `json:"newest,omitzero"`
	// Until is when the grace periods of the wave's pods have ended.
	Until time.Time `json:"until,omitzero"`
}

// eviction is a request to the Eviction API. graceSeconds is nil for the pod's own grace period.
type eviction struct {
	pod          *v1.Pod
	graceSeconds *int64
}

func gracePeriod(pod *v1.Pod, limit time.Duration) time.Duration {
	seconds := int64(v1.DefaultTerminationGracePeriodSeconds)
	if pod.Spec.TerminationGracePeriodSeconds != nil {
		seconds = *pod.Spec.TerminationGracePeriodSeconds
	}
	return time.Duration(min(seconds, int64(limit/time.Second))) * time.Second
}

func isToBeDeleted(taint v1.Taint) bool { return taint.Key == taintToBeDeleted }

// shutdownEvictor terminates the pods that remain on a machine in the phase deleting, wave by wave.
type shutdownEvictor struct {
	now  time.Time
	plan *plan
}

// shutDown takes one step of a machine's shutdown, and reports whether its removal must wait for pods.
func (e shutdownEvictor) shutDown(m *poolMachine) (waiting bool) {
	view := m.view
	vanished := !m.Missing.IsZero() && !view.ready()
	if view.node == nil || view.absent || vanished {
		return false
	}
	for m.Shutdown.Wave < drain.WaveNone && !e.continueWave(&m.Shutdown, view) {
		m.Shutdown = shutdown{Wave: m.Shutdown.Wave + 1}
	}
	if m.Shutdown.Wave >= drain.WaveNone {
		return false
	}
	if !slices.ContainsFunc(view.node.Spec.Taints, isToBeDeleted) {
		e.plan.taint = append(e.plan.taint, view.node)
	}
	e.plan.next = shortPeriod
	return true
}

// continueWave takes one step of a wave, and reports whether the wave needs more.
func (e shutdownEvictor) continueWave(s *shutdown, view member) (waiting bool) {
	first := s.Steps == 0
	patient := s.Steps < waveSteps
	s.Steps = min(s.Steps+1, waveSteps)
	for _, pod := range view.pods {
		created := pod.CreationTimestamp.Time
		if drain.WaveOf(pod) != s.Wave || drain.IsTerminal(pod) || !first && created.After(s.Newest) {
			continue
		}
		if created.After(s.Newest) {
			s.Newest = created
		}
		grace := gracePeriod(pod, drain.MaxShutdownGrace)
		evicts := pod.DeletionTimestamp == nil && patient
		if evicts {
			e.plan.evict = append(e.plan.evict, eviction{pod, new(int64(grace / time.Second))})
		}
		if first || evicts {
			s.await(pod, e.now.Add(grace))
		}
		waiting = waiting || evicts || pod.DeletionTimestamp != nil && e.now.Before(s.Until)
	}
	if waiting || s.Wave != drain.WaveOthers || len(drain.Volumes(view.node, view.pods)) == 0 {
		return waiting
	}
	// The volumes of the last pod are unstaged only after it has ended.
	return patient || e.now.Before(s.Until)
}

// await extends the wave until a pod's grace period has ended, which is at the latest at end.
func (s *shutdown) await(pod *v1.Pod, end time.Time) {
	if pod.DeletionTimestamp != nil && pod.DeletionTimestamp.Time.Before(end) {
		end = pod.DeletionTimestamp.Time
	}
	s.Until = latest(s.Until, end.Add(drain.GraceMargin))
}

// cancel undoes shutDown for a machine that is not being deleted.
func (e shutdownEvictor) cancel(m *poolMachine) {
	m.Shutdown = shutdown{}
	if node := m.view.node; node != nil && slices.ContainsFunc(node.Spec.Taints, isToBeDeleted) {
		e.plan.untaint = append(e.plan.untaint, node)
	}
}
