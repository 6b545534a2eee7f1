// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"cmp"
	"time"

	v1 "k8s.io/api/core/v1"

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

const (
	// minGrace is the minimum grace period, as in the kubelet's pod workers.
	minGrace = time.Second
	// lateGrace is the grace period left to a pod whose deletion deadline passed while no node process was running. It allows for a
	// short preStop hook and is capped at the pod's own grace period.
	lateGrace = podrules.LateGrace
	// longWait is how long a step may wait for a runtime status before the host counts as unreachable.
	longWait = 2 * time.Second
)

// state tracks one pod's progress. firstSeen, terminatingAt and terminatedAt are never cleared.
type state struct {
	firstSeen     time.Time
	terminatingAt time.Time // termination was requested
	terminatedAt  time.Time // every container has stopped
	finished      bool
	deleted       bool
	// deadline is when the last container must be killed; it is zero until termination is requested. It only moves earlier, except
	// for one extension by hostReached. first is its initial value.
	deadline, first time.Time
	// grace is the shortest grace period requested so far, or zero until termination is requested.
	grace time.Duration
	// lostAt is when the host became unreachable, or zero if the last step reached it. extended is set once hostReached has
	// extended the deadline.
	lostAt   time.Time
	extended bool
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

// apply updates the state from an update. It decides whether the pod terminates, and by which deadline.
func (s *state) apply(u *Update, known *v1.Pod, now time.Time) applyResult {
	var out applyResult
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
	s.limitGrace(graceOf(u, known))
	out.shortened = s.shorten(nextDeadline(s, u, known, now)) && !out.becameTerminating
	return out
}

func requestsTermination(u *Update) bool {
	if u.orphan() || u.Type == Kill {
		return true
	}
	return u.Pod.DeletionTimestamp != nil || podrules.Terminal(u.Pod.Status.Phase)
}

func (s *state) limitGrace(grace time.Duration) {
	if s.grace == 0 || grace < s.grace {
		s.grace = grace
	}
}

// graceOf returns the grace period that an update requests, at least minGrace.
func graceOf(u *Update, known *v1.Pod) time.Duration {
	switch {
	case u.Grace != nil:
		return max(*u.Grace, minGrace)
	case u.Pod != nil, known != nil:
		return max(gracePeriod(cmp.Or(u.Pod, known)), minGrace)
	default:
		return minGrace
	}
}

func (s *state) hostLost(now time.Time) {
	if s.lostAt.IsZero() {
		s.lostAt = now
	}
}

// hostReached records that the host is reachable. If an outage spanned the deadline, the pod gets the lost part of its grace period
// back, once and up to lateGrace. A force deletion gets no extension, and a shortened deadline is never extended beyond the
// original one while that is still in the future.
func (s *state) hostReached(now time.Time) {
	left, lost := podrules.LostTime(s.deadline, s.lostAt, now)
	s.lostAt = time.Time{}
	if !lost || s.extended || s.grace <= minGrace {
		return
	}
	s.extended = true
	s.deadline = now.Add(min(left, s.grace))
	if now.Before(s.first) && s.first.Before(s.deadline) {
		s.deadline = s.first
	}
}

// shorten moves the deadline earlier and reports whether it did. Setting the first deadline does not count.
func (s *state) shorten(d time.Time) bool {
	if s.deadline.IsZero() {
		s.deadline, s.first = d, d
		return false
	}
	if d.Before(s.deadline) {
		s.deadline = d
		return true
	}
	return false
}

// nextDeadline returns the deadline that the update alone implies.
func nextDeadline(s *state, u *Update, known *v1.Pod, now time.Time) time.Time {
	pod := cmp.Or(u.Pod, known)
	if u.Grace != nil {
		return now.Add(max(*u.Grace, minGrace))
	}
	if pod == nil {
		return now.Add(minGrace)
	}
	if s.deadline.IsZero() {
		return firstDeadline(s, pod, now)
	}
	if pod.DeletionGracePeriodSeconds != nil {
		return repeatedDeletion(s, pod, now)
	}
	return s.deadline
}

// firstDeadline grants the full grace period, unless the pod was already being deleted when this process first saw it. In that case
// the grace period started with the deletion.
func firstDeadline(s *state, pod *v1.Pod, now time.Time) time.Time {
	grace := max(gracePeriod(pod), minGrace)
	if pod.DeletionTimestamp == nil || s.firstSeen.Before(now) {
		return now.Add(grace)
	}
	return clampDeadline(pod.DeletionTimestamp.Time, grace, now)
}

// complete starts the termination of a pod that completed on its own, and returns false if it was already terminating. The grace
// period starts now, or at begun if an earlier node process started the termination.
func (s *state) complete(pod *v1.Pod, begun, now time.Time) bool {
	if !s.terminatingAt.IsZero() {
		return false
	}
	grace := max(gracePeriod(pod), minGrace)
	s.terminatingAt = now
	s.limitGrace(grace)
	if begun.IsZero() {
		s.shorten(now.Add(grace))
	} else {
		s.shorten(clampDeadline(begun.Add(grace), grace, now))
	}
	return true
}

// clampDeadline limits the deadline of a termination that started before this process saw the pod to between lateGrace and one
// full grace period from now.
func clampDeadline(end time.Time, grace time.Duration, now time.Time) time.Time {
	floor, whole := now.Add(min(grace, lateGrace)), now.Add(grace)
	switch {
	case end.Before(floor):
		return floor
	case end.After(whole):
		return whole
	default:
		return end
	}
}

// repeatedDeletion returns the deadline after another update of a pod that is being deleted. Unrelated updates, such as label
// changes, repeat the grace period, so the deadline only moves if the requested period is shorter than the time left.
func repeatedDeletion(s *state, pod *v1.Pod, now time.Time) time.Time {
	requested := max(podrules.Seconds(*pod.DeletionGracePeriodSeconds), minGrace)
	if left := s.deadline.Sub(now); requested < left {
		return now.Add(requested)
	}
	return s.deadline
}

// gracePeriod returns the pod's deletion grace period, or else that of its spec, without applying minGrace.
func gracePeriod(pod *v1.Pod) time.Duration {
	return podrules.GracePeriod(pod, v1.DefaultTerminationGracePeriodSeconds*time.Second)
}
