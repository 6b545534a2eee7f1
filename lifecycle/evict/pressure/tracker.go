// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

// maxGap is the longest time between two readings of a signal that still counts as continuous observation. After a longer gap, such
// as a link outage, the grace period of a soft threshold starts again.
const maxGap = 30 * time.Second

// Breach is a threshold that is met, with the last reading of its signal.
type Breach struct {
	evict.Threshold
	Reading
}

// thresholdState is what a Tracker knows about one threshold.
type thresholdState struct {
	Breach
	readAt time.Time
	// since is when the threshold became met, or zero if it is not met. metAt is the time of the last reading that met it.
	since, metAt time.Time
}

// due reports whether the threshold has been met for its whole grace period.
func (s *thresholdState) due() bool {
	return !s.since.IsZero() && s.readAt.Sub(s.since) >= s.GracePeriod
}

// Tracker follows thresholds across successive readings.
type Tracker struct {
	transition time.Duration
	states     []thresholdState
}

// NewTracker returns a Tracker for a policy. If the policy reserves memory, its hard memory threshold also applies to the memory that
// is left for pods.
func NewTracker(p *evict.Policy) *Tracker {
	t := &Tracker{transition: p.TransitionPeriod}
	for _, threshold := range p.Thresholds {
		t.states = append(t.states, thresholdState{Threshold: threshold})
		if threshold.Signal == evict.MemoryAvailable && threshold.GracePeriod == 0 && !reserved(p, v1.ResourceMemory).IsZero() {
			threshold.Signal = evict.AllocatableMemoryAvailable
			t.states = append(t.states, thresholdState{Threshold: threshold})
		}
	}
	return t
}

// Observe records new readings. A threshold whose signal is missing keeps its state.
func (t *Tracker) Observe(readings Readings, now time.Time) {
	for i := range t.states {
		s := &t.states[i]
		reading, ok := readings[s.Signal]
		if !ok {
			continue
		}
		if now.Sub(s.readAt) > maxGap {
			s.since = time.Time{}
		}
		met := s.meets(reading)
		s.Reading, s.readAt = reading, now
		switch {
		case !met:
			s.since = time.Time{}
		case s.since.IsZero():
			s.since, s.metAt = now, now
		default:
			s.metAt = now
		}
	}
}

// meets reports whether a reading meets the threshold. Once eviction is due, the minimum reclaim is added to the threshold.
func (s *thresholdState) meets(r Reading) bool {
	if s.due() {
		return r.Available-s.MinReclaim.Of(r.Capacity) < s.Value.Of(r.Capacity)
	}
	return r.Available < s.Value.Of(r.Capacity)
}

// wouldMeet reports whether a reading would meet any threshold of the signal.
func (t *Tracker) wouldMeet(signal evict.Signal, r Reading) bool {
	return slices.ContainsFunc(t.states, func(s thresholdState) bool { return s.Signal == signal && s.meets(r) })
}

// Conditions returns the pressure conditions that are true: those with a threshold that is met, or was within the transition period.
// A reading that is older than maxGap no longer shows that a threshold is met.
func (t *Tracker) Conditions(now time.Time) []v1.NodeConditionType {
	return slices.DeleteFunc(slices.Clone(conditionTypes), func(condition v1.NodeConditionType) bool {
		return !slices.ContainsFunc(t.states, func(s thresholdState) bool {
			age := now.Sub(s.metAt)
			return signalKinds[s.Signal].condition == condition && (age < t.transition || !s.since.IsZero() && age <= maxGap)
		})
	})
}

// Due returns a threshold of the condition that calls for eviction and was read at or after the given time. It prefers a hard one.
func (t *Tracker) Due(condition v1.NodeConditionType, readSince time.Time) (breach Breach, ok bool) {
	for i := range t.states {
		s := &t.states[i]
		if signalKinds[s.Signal].condition == condition && s.due() && !s.readAt.Before(readSince) &&
			(!ok || breach.GracePeriod > 0 && s.GracePeriod == 0) {
			breach, ok = s.Breach, true
		}
	}
	return breach, ok
}
