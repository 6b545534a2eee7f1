// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"cmp"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Phase is the state of a pod worker. It determines which step runs next.
type Phase int

// Worker phases, in the order in which a pod passes through them.
const (
	PhaseSync Phase = iota
	PhaseTerminating
	PhaseTerminated
	PhaseFinished
)

// String returns the phase's name as used in logs and metrics.
func (p Phase) String() string {
	return [...]string{"sync", "terminating", "terminated", "finished"}[p]
}

// minGrace is the minimum grace period, as in the kubelet's pod workers.
const minGrace = time.Second

// force is how a worker has learned of its pod's forced deletion.
type force int

const (
	notForced force = iota
	// forceSeen shortens the grace period to minGrace.
	forceSeen
	// forceMissed leaves the pod its grace period, because the deletion came while no node process could reach the host. It was then
	// meant to release the pod's name, as with a kubelet that has missed it.
	forceMissed
)

// state tracks one pod's progress. firstSeen, terminatingAt and terminatedAt are never cleared.
type state struct {
	firstSeen     time.Time
	terminatingAt time.Time // termination was requested
	terminatedAt  time.Time // every container has stopped
	finished      bool
	deleted       bool
	force         force
	// grace holds the shortest period and the earliest deadline so far. It is zero until termination is requested.
	grace Grace
	// wakeAt is the latest time for the next sync, or zero if there is none.
	wakeAt time.Time
}

func (s *state) phase() Phase {
	switch {
	case s.finished:
		return PhaseFinished
	case !s.terminatedAt.IsZero():
		return PhaseTerminated
	case !s.terminatingAt.IsZero():
		return PhaseTerminating
	default:
		return PhaseSync
	}
}

// untilDue returns the delay until the next step, shortened to wakeAt during the sync phase.
func (s *state) untilDue(delay time.Duration, now time.Time) time.Duration {
	if s.wakeAt.IsZero() || s.phase() != PhaseSync {
		return delay
	}
	return min(delay, max(s.wakeAt.Sub(now), 0))
}

// initTerminated initializes the state of a pod that was already terminal and stopped when first seen, and only needs cleanup.
func (s *state) initTerminated(now time.Time) {
	s.firstSeen, s.terminatingAt, s.terminatedAt = now, now, now
}

type applyResult struct {
	becameTerminating bool
	shortened         bool
}

// apply updates the state from an update. It decides whether the pod terminates, and with which grace period.
func (s *state) apply(u *Update, known *v1.Pod, now time.Time) applyResult {
	var out applyResult
	s.noteForce(u)
	if s.firstSeen.IsZero() {
		s.firstSeen = now
	}
	if s.terminatingAt.IsZero() && requestsTermination(u) {
		s.terminatingAt = now
		out.becameTerminating = true
	}
	if u.orphan() || (u.Pod != nil && u.Pod.DeletionTimestamp != nil) {
		s.deleted = true
	}
	if s.phase() != PhaseTerminating {
		return out
	}
	before := s.grace
	if out.becameTerminating {
		s.grace.Period = s.graceOf(u, known)
	} else if s.setsGrace(u) {
		s.grace.Period = min(s.grace.Period, s.graceOf(u, known))
	}
	if !u.Deadline.IsZero() && (s.grace.Deadline.IsZero() || u.Deadline.Before(s.grace.Deadline)) {
		s.grace.Deadline = u.Deadline
	}
	out.shortened = s.grace != before && !out.becameTerminating
	return out
}

// noteForce classifies the first update that shows a forced deletion. Later ones repeat it.
func (s *state) noteForce(u *Update) {
	switch {
	case s.force != notForced || !u.forced():
	case u.linkDown || s.firstSeen.IsZero():
		s.force = forceMissed
	default:
		s.force = forceSeen
	}
}

func requestsTermination(u *Update) bool {
	if u.orphan() || u.Type == Kill {
		return true
	}
	return u.Pod.DeletionTimestamp != nil || podrules.Terminal(u.Pod.Status.Phase)
}

// setsGrace reports whether an update has a grace period of its own, as opposed to that of the pod's spec.
func (s *state) setsGrace(u *Update) bool {
	if u.forced() {
		return s.force == forceSeen
	}
	return u.Grace != nil || u.Pod != nil && u.Pod.DeletionGracePeriodSeconds != nil
}

// graceOf returns the grace period that an update requests, at least minGrace.
func (s *state) graceOf(u *Update, known *v1.Pod) time.Duration {
	switch {
	case u.forced() && s.force == forceSeen:
		return minGrace
	case u.forced():
		return max(podrules.Seconds(ptr.Deref(u.Pod.Spec.TerminationGracePeriodSeconds, v1.DefaultTerminationGracePeriodSeconds)), minGrace)
	case u.Grace != nil:
		return max(*u.Grace, minGrace)
	case u.Pod != nil, known != nil:
		return max(gracePeriod(cmp.Or(u.Pod, known)), minGrace)
	default:
		return minGrace
	}
}

// complete starts the termination of a pod that completed on its own, and returns false if it was already terminating.
func (s *state) complete(pod *v1.Pod, now time.Time) bool {
	if !s.terminatingAt.IsZero() {
		return false
	}
	s.terminatingAt = now
	s.grace.Period = max(gracePeriod(pod), minGrace)
	return true
}

// gracePeriod returns the pod's deletion grace period, or else that of its spec, without applying minGrace.
func gracePeriod(pod *v1.Pod) time.Duration {
	return podrules.GracePeriod(pod, v1.DefaultTerminationGracePeriodSeconds*time.Second)
}
