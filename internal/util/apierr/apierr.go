// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package apierr

import (
	"errors"
	"net"
	"net/url"

	"github.com/containerd/errdefs"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// classes maps API errors to errdefs classes. The first match wins.
var classes = []struct {
	applies func(error) bool
	class   error
}{
	{apierrors.IsNotFound, errdefs.ErrNotFound},
	{apierrors.IsAlreadyExists, errdefs.ErrAlreadyExists},
	{apierrors.IsConflict, errdefs.ErrConflict},
	{apierrors.IsForbidden, errdefs.ErrPermissionDenied},
	{apierrors.IsUnauthorized, errdefs.ErrUnauthenticated},
	{apierrors.IsTooManyRequests, errdefs.ErrResourceExhausted},
	{apierrors.IsInvalid, errdefs.ErrInvalidArgument},
	{apierrors.IsBadRequest, errdefs.ErrInvalidArgument},
	{apierrors.IsRequestEntityTooLargeError, errdefs.ErrInvalidArgument},
	{apierrors.IsMethodNotSupported, errdefs.ErrNotImplemented},
	{apierrors.IsGone, errdefs.ErrOutOfRange},
	{apierrors.IsResourceExpired, errdefs.ErrOutOfRange},
	{apierrors.IsServerTimeout, errdefs.ErrUnavailable},
	{apierrors.IsTimeout, errdefs.ErrUnavailable},
	{apierrors.IsServiceUnavailable, errdefs.ErrUnavailable},
	{apierrors.IsInternalError, errdefs.ErrUnavailable},
	{apierrors.IsUnexpectedServerError, errdefs.ErrUnavailable},
	{isTransport, errdefs.ErrUnavailable},
}

// Classify adds an errdefs class to err, preserving its message and error chain. It returns nil, context errors, already
// classified errors and errors that match no class unchanged.
func Classify(err error) error {
	if err == nil || errdefs.IsCanceled(err) || errdefs.IsDeadlineExceeded(err) {
		return err
	}
	for _, c := range classes {
		if errors.Is(err, c.class) {
			return err
		}
	}
	for _, c := range classes {
		if c.applies(err) {
			return &classified{error: err, class: c.class}
		}
	}
	return err
}

// IsDenied reports whether authorization, validation or admission has rejected a request, so that a repetition would fail too.
func IsDenied(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

// isTransport reports whether the request failed without any response from the API server.
func isTransport(err error) bool {
	var urlErr *url.Error
	var netErr net.Error
	return errors.As(err, &urlErr) || errors.As(err, &netErr) ||
		utilnet.IsConnectionRefused(err) || utilnet.IsConnectionReset(err) || utilnet.IsProbableEOF(err)
}

// classified attaches an errdefs class to an API error without changing its message.
type classified struct {
	error
	class error
}

func (c *classified) Unwrap() []error { return []error{c.class, c.error} }
