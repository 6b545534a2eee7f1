// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/containerd/errdefs"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/cri"
	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// statusError is an error with an HTTP status code. Its text is the entire response body.
type statusError struct {
	code int
	text string
}

func (e *statusError) Error() string { return e.text }

func statusErrorf(code int, format string, args ...any) error {
	return &statusError{code: code, text: fmt.Sprintf(format, args...)}
}

// streamStatus maps the error of an exec, attach or port-forward request to an HTTP status. Clients show the body for any status.
func streamStatus(err error) int {
	var status *statusError
	switch {
	case errors.As(err, &status):
		return status.code
	case errdefs.IsNotFound(err):
		return http.StatusNotFound
	case errdefs.IsInvalidArgument(err):
		return http.StatusBadRequest
	case errdefs.IsResourceExhausted(err):
		return http.StatusTooManyRequests
	case unreachable(err):
		return http.StatusServiceUnavailable
	default:
		return http.StatusInternalServerError
	}
}

// logStatus maps the error of a log request to an HTTP status. An unreachable host yields 500 rather than 503, because the API
// server forwards the body of a 400 or 500 to the user but replaces that of a 503 with a generic message.
func logStatus(err error) int {
	var status *statusError
	switch {
	case errors.As(err, &status):
		return status.code
	case unreachable(err):
		return http.StatusInternalServerError
	default:
		return http.StatusBadRequest
	}
}

// unreachable reports whether err means that the host or its container runtime did not respond.
func unreachable(err error) bool {
	return errdefs.IsUnavailable(err) || errdefs.IsDeadlineExceeded(err)
}

// hostCaller bounds the time for which a request waits for the host.
type hostCaller struct {
	linkDown func() error
	timeout  time.Duration
	clock    clock.Clock
}

// notObserved returns why the pod's runtime state is unknown, or nil if the observation can be trusted.
func (h hostCaller) notObserved(pod *cri.PodStatus) error {
	if err := h.linkDown(); err != nil {
		return err
	}
	if pod == nil || pod.ObservedAt.IsZero() {
		return fmt.Errorf("%w listed the containers on its host: %w", errJustStarted, errdefs.ErrUnavailable)
	}
	return nil
}

var errJustStarted = errors.New("the node process just started and has not yet")

// startupPollInterval is the delay between the attempts of retryDuringStartup.
const startupPollInterval = 50 * time.Millisecond

// retryDuringStartup retries call for up to CallTimeout while it fails with errJustStarted, which hides a restart of the node
// process from clients.
func retryDuringStartup[T any](ctx context.Context, h hostCaller, call func() (T, error)) (T, error) {
	limit := h.clock.Now().Add(h.timeout)
	for {
		out, err := call()
		if !errors.Is(err, errJustStarted) || !h.clock.Now().Before(limit) {
			return out, err
		}
		if !backoff.Sleep(ctx, h.clock, startupPollInterval) {
			return out, err
		}
	}
}

// callHost runs an interactive request's call to the host. It fails immediately if the link is down, and after CallTimeout if
// the host does not respond.
func callHost[T any](ctx context.Context, h hostCaller, what string, call func(context.Context) (T, error)) (T, error) {
	if err := h.linkDown(); err != nil {
		var none T
		return none, fmt.Errorf("%s: %w", what, err)
	}
	limit := h.timeout
	callCtx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	out, err := call(callCtx)
	switch {
	case err == nil:
		return out, nil
	case errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil:
		return out, fmt.Errorf("%s: the host did not respond within %s: %w", what, limit, errdefs.ErrUnavailable)
	default:
		return out, fmt.Errorf("%s: %w", what, err)
	}
}
