// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"strings"
)

// Image-related values of a container's state.waiting.reason.
const (
	ReasonInvalidImageName          = "InvalidImageName"
	ReasonInspectError              = "ImageInspectError"
	ReasonErrImageNeverPull         = "ErrImageNeverPull"
	ReasonErrImagePull              = "ErrImagePull"
	ReasonImagePullBackOff          = "ImagePullBackOff"
	ReasonRegistryUnavailable       = "RegistryUnavailable"
	ReasonSignatureValidationFailed = "SignatureValidationFailed"
)

// Error explains why a container's image is unavailable. Its text is the container's state.waiting.message. The kubelet's
// event for a failed start contains only "Error: " and the reason.
type Error struct {
	reason  string
	message string
	cause   error
}

// Error returns the message for the user.
func (e *Error) Error() string { return e.message }

// WaitingReason returns the reason to show in state.waiting.reason.
func (e *Error) WaitingReason() string { return e.reason }

// Unwrap returns the underlying error, or nil if there is none.
func (e *Error) Unwrap() error { return e.cause }

// pullError assigns a waiting reason to a failed pull. CRI defines two specific failures, which runtimes signal by starting the
// error message with the reason.
func pullError(image string, err error) *Error {
	for reason, text := range map[string]string{
		ReasonRegistryUnavailable:       "the registry is unavailable",
		ReasonSignatureValidationFailed: "the signature validation failed",
	} {
		if detail, ok := strings.CutPrefix(err.Error(), reason); ok {
			return &Error{reason: reason, message: fmt.Sprintf("image pull failed for %s because %s%s", image, text, detail), cause: err}
		}
	}
	return &Error{reason: ReasonErrImagePull, message: err.Error(), cause: err}
}
