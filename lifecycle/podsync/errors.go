// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/containerd/errdefs"
)

// errNoFacts is transient: it clears with the host's first response.
var errNoFacts = fmt.Errorf("the host's machine information is not available yet: %w", errdefs.ErrUnavailable)

// unreportable reports whether err must not appear in events or waiting reasons because the container is not at fault: the sync
// was canceled, the host did not respond, or the sandbox stopped.
func unreportable(ctx context.Context, err error) bool {
	var reference *referenceError
	return ctx.Err() != nil || errors.Is(err, errSandboxStopped) || errdefs.IsUnavailable(err) && !errors.As(err, &reference)
}

// timeoutAsUnavailable reclassifies a host timeout as Unavailable, so that it is not blamed on the pod. An API server timeout
// (referenceError) is returned unchanged and is reported to the user.
func timeoutAsUnavailable(err error) error {
	var reference *referenceError
	if !errdefs.IsDeadlineExceeded(err) || errors.As(err, &reference) {
		return err
	}
	return fmt.Errorf("%w: %w", errdefs.ErrUnavailable, err)
}

// referenceError is a failure to resolve an object that the pod refers to. It is reported to the user even if it is Unavailable,
// because the API server is then the one that did not respond, not the host.
type referenceError struct{ error }

// Unwrap returns the cause.
func (e *referenceError) Unwrap() error { return e.error }

// startError is a failed container start, with the waiting reason shown to the user.
type startError struct {
	container string
	waiting
	cause error
}

// Error returns the container name with the waiting reason and message.
func (e *startError) Error() string {
	return fmt.Sprintf("starting container %q: %s: %s", e.container, e.reason, e.message)
}

// Unwrap returns the cause.
func (e *startError) Unwrap() error { return e.cause }

// retryError requests another sync at a known time.
type retryError struct {
	until time.Time
	why   string
}

// Error returns the reason and the retry time.
func (e *retryError) Error() string { return e.why + "; retrying at " + e.until.Format(time.RFC3339) }

// imageReason returns the waiting reason of an image error. ok is false for any other error.
func imageReason(err error) (reason string, ok bool) {
	var imageErr interface{ WaitingReason() string }
	if !errors.As(err, &imageErr) {
		return "", false
	}
	return imageErr.WaitingReason(), true
}

// idError replaces a container's ID with its name in an error message, so that events of successive instances are aggregated.
type idError struct {
	error
	text string
}

func withoutID(err error, id, name string) error {
	return &idError{error: err, text: strings.ReplaceAll(err.Error(), id, name)}
}

// Error returns the message without the container ID.
func (e *idError) Error() string { return e.text }

// Unwrap returns the original error.
func (e *idError) Unwrap() error { return e.error }

// Values of state.waiting.reason for a container that failed to start. Images provides the reasons for image errors.
const (
	reasonConfig    = "CreateContainerConfigError"
	reasonCreate    = "CreateContainerError"
	reasonRun       = "RunContainerError"
	reasonPostStart = "PostStartHookError"
	reasonCrashLoop = "CrashLoopBackOff"
)

// waiting is the reason and message of a container's last failed start.
type waiting struct{ reason, message string }
