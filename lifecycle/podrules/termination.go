// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"time"

	v1 "k8s.io/api/core/v1"
)

// Terminal reports whether the phase is Succeeded or Failed.
func Terminal(p v1.PodPhase) bool { return p == v1.PodSucceeded || p == v1.PodFailed }

// GracePeriod returns deletionGracePeriodSeconds, else terminationGracePeriodSeconds, else fallback. It applies no minimum.
func GracePeriod(pod *v1.Pod, fallback time.Duration) time.Duration {
	switch {
	case pod.DeletionGracePeriodSeconds != nil:
		return Seconds(*pod.DeletionGracePeriodSeconds)
	case pod.Spec.TerminationGracePeriodSeconds != nil:
		return Seconds(*pod.Spec.TerminationGracePeriodSeconds)
	default:
		return fallback
	}
}

// maxDuration is effectively infinite, but small enough that adding durations to it does not overflow.
const maxDuration = 100 * 365 * 24 * time.Hour

// Seconds converts an API field in seconds to a duration. It caps the result, because some fields are unbounded and would overflow.
func Seconds(n int64) time.Duration {
	if n > int64(maxDuration/time.Second) {
		return maxDuration
	}
	return time.Duration(n) * time.Second
}
