// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podworker

import (
	"errors"
	"time"

	"github.com/containerd/errdefs"
)

const (
	// resyncInterval is the kubelet's syncFrequency.
	resyncInterval = time.Minute
	// errorDelay is the kubelet's backoff after a failed sync.
	errorDelay = 10 * time.Second
	// terminationErrorDelay is shorter than the kubelet's backoff, because a terminating pod blocks its replacement.
	terminationErrorDelay = 2 * time.Second
	// transientDelay applies while the network or the link is not ready. It cannot spin, because each step waits for a fresh status.
	transientDelay = time.Second
)

// RetryError is a sync error with the time of the next useful attempt, such as the end of the pod's earliest CrashLoopBackOff.
type RetryError struct {
	Err error
	At  time.Time
}

// Error returns the text of the wrapped error.
func (e *RetryError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e *RetryError) Unwrap() error { return e.Err }

// ErrNetworkNotReady marks transient errors that clear once the runtime's pod network is ready.
var ErrNetworkNotReady = errors.New("network is not ready")

func baseDelay(phase Phase, err error, now time.Time) time.Duration {
	var retry *RetryError
	switch {
	case err == nil:
		return resyncInterval
	case errdefs.IsUnavailable(err), errors.Is(err, ErrNetworkNotReady): // takes precedence over another container's backoff
		return transientDelay
	case errors.As(err, &retry):
		return min(max(retry.At.Sub(now), 0), resyncInterval)
	case phase == PhaseSync:
		return errorDelay
	default:
		return terminationErrorDelay
	}
}
