// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"math/rand/v2"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

func TestDeadlineExpiredWhileHostWasUnreachable(t *testing.T) {
	second := time.Second
	for _, tc := range []struct {
		name          string
		update        Update
		lost, reached time.Duration // after the request
		want          time.Duration
	}{
		{"gets ten seconds", Update{Type: Change, Pod: deleted(60, 60, t0)}, second, 300 * second, 310 * second},
		{"is extended by at most the remaining time", Update{Type: Change, Pod: deleted(60, 4, t0)}, second, 300 * second, 303 * second},
		{"is extended by at most the lost time", Update{Type: Change, Pod: deleted(60, 60, t0)}, 58 * second, 61 * second, 63 * second},
		{"stays if there is time left", Update{Type: Change, Pod: deleted(60, 60, t0)}, second, 59 * second, 60 * second},
		{"stays if it had passed before", Update{Type: Change, Pod: deleted(60, 5, t0)}, 6 * second, 300 * second, 5 * second},
		{"stays if the deletion is forced", Update{Type: Change, Pod: deleted(60, 0, t0)}, 0, 300 * second, second},
		{"stays if the object vanished", Update{Type: Kill, Pod: pod(60), Grace: ptr.To(second)}, 0, 300 * second, second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var s state
			s.apply(&Update{Type: Create, Pod: pod(60)}, pod(60), t0.Add(-time.Hour))
			s.apply(&tc.update, tc.update.Pod, t0)
			s.hostLost(t0.Add(tc.lost))
			s.hostLost(t0.Add(tc.reached - time.Millisecond))
			s.hostReached(t0.Add(tc.reached))
			if got := s.deadline.Sub(t0); got != tc.want {
				t.Errorf("deadline is %s after the request, want %s", got, tc.want)
			}
		})
	}
}

// If a pod's grace period is shortened while its host is unreachable, the pod never terminates later than its original deadline.
func TestDeadlineExtensionIsCappedByFirstDeadline(t *testing.T) {
	var s state
	for _, u := range []struct {
		after time.Duration
		pod   *v1.Pod
	}{{-time.Hour, pod(60)}, {0, deleted(60, 40, t0)}, {3 * time.Second, deleted(60, 16, t0)}} {
		s.apply(&Update{Type: Change, Pod: u.pod}, u.pod, t0.Add(u.after))
		s.hostLost(t0.Add(u.after))
	}
	s.hostReached(t0.Add(32 * time.Second))
	if got := s.deadline.Sub(t0); got != 40*time.Second {
		t.Errorf("deadline is %s after the request, want 40s", got)
	}
}

// TestDeadlineIsExtendedAtMostOnceAndOnlyForLostHost drives a state with random updates and outages.
func TestDeadlineIsExtendedAtMostOnceAndOnlyForLostHost(t *testing.T) {
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 2))
	moves := 0
	for range 2000 {
		var s state
		now, receded := t0, 0
		for range 30 {
			now = now.Add(time.Duration(rng.IntN(20000)) * time.Millisecond)
			before := s.deadline
			lost := !s.lostAt.IsZero()
			reaching := false
			switch rng.IntN(4) {
			case 0:
				u := randomUpdate(rng, now)
				s.apply(&u, u.Pod, now)
			case 1:
				if s.phase() == PhaseTerminating {
					s.hostLost(now)
				}
			default:
				if s.phase() == PhaseTerminating {
					reaching = true
					s.hostReached(now)
				}
			}
			if before.IsZero() || !s.deadline.After(before) {
				continue
			}
			receded++
			if !lost || !reaching || now.Before(before) || s.deadline.Sub(now) > lateGrace || receded > 1 {
				t.Fatalf("deadline was extended from %s to %s at %s (move %d)", before, s.deadline, now, receded)
			}
		}
		moves += receded
	}
	if moves == 0 {
		t.Error("no deadline moved, so the test proves nothing")
	}
}

func TestGracePeriodOfSelfTerminatingPodStartsOnce(t *testing.T) {
	second := time.Second
	for _, tc := range []struct {
		name                 string
		startedAt, now, want time.Duration
	}{
		{"gets its whole grace period", 0, 100 * second, 160 * second},
		{"gets the remainder from an earlier process", 100 * second, 111 * second, 160 * second},
		{"gets time to terminate if nothing is left", 100 * second, 300 * second, 310 * second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var s state
			s.apply(&Update{Type: Create, Pod: pod(60)}, pod(60), t0)
			var startedAt time.Time
			if tc.startedAt > 0 {
				startedAt = t0.Add(tc.startedAt)
			}
			if !s.complete(pod(60), startedAt, t0.Add(tc.now)) || s.complete(pod(60), startedAt, t0.Add(tc.now+second)) {
				t.Error("want the change to be reported exactly once")
			}
			if got := s.deadline.Sub(t0); got != tc.want {
				t.Errorf("deadline is %s, want %s", got, tc.want)
			}
		})
	}
}
