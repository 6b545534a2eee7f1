// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/containerd/errdefs"

	"github.com/tombolo-dev/tombolo/internal/pluginapi"
)

// Reasons of volume events. ReasonMount and ReasonMap are the kubelet's.
const (
	ReasonMount = "FailedMount"
	ReasonMap   = "FailedMapVolume"
	// ReasonUnmount is specific to Tombolo; the kubelet only logs unmount failures.
	ReasonUnmount = "FailedUnmount"
)

// SetUpError is the failure to set up one volume.
type SetUpError struct {
	Volume string
	Err    error
}

// Error returns the message of the kubelet's event for this failure.
func (e *SetUpError) Error() string {
	var operation *operationError
	var unprocessed *unprocessedError
	var csi *pluginapi.VolumeError
	switch {
	case errors.As(e.Err, &unprocessed):
		return fmt.Sprintf("Unable to attach or mount volumes: unmounted volumes=[%s], unattached volumes=[], failed to process volumes=[%s]: %v",
			e.Volume, e.Volume, e.Err)
	case errors.As(e.Err, &operation), errors.As(e.Err, &csi):
		return e.Err.Error()
	default:
		return fmt.Sprintf("MountVolume.SetUp failed for volume %q : %s", e.Volume, textOf(e.Err))
	}
}

// Reason returns the kubelet's reason for the event.
func (e *SetUpError) Reason() string {
	if csi, ok := errors.AsType[*pluginapi.VolumeError](e.Err); ok {
		return csi.Reason()
	}
	if operation, ok := errors.AsType[*operationError](e.Err); ok && operation.block {
		return ReasonMap
	}
	return ReasonMount
}

// Unwrap returns the underlying error.
func (e *SetUpError) Unwrap() error { return e.Err }

// textOf returns a host error's message without the errdefs class suffix, which means nothing to users.
func textOf(err error) string {
	text := err.Error()
	for _, class := range []error{errdefs.ErrFailedPrecondition, errdefs.ErrInvalidArgument, errdefs.ErrPermissionDenied} {
		text = strings.TrimSuffix(text, ": "+class.Error())
	}
	return text
}

// unprocessedError means that a volume's PVC could not be resolved to a usable PV.
type unprocessedError struct{ text string }

// Error returns the kubelet's text.
func (e *unprocessedError) Error() string { return e.text }

// operationError is a failed operation on a PersistentVolume.
type operationError struct {
	operation, volume string
	block             bool
	err               error
}

// Error returns the kubelet's text.
func (e *operationError) Error() string {
	return fmt.Sprintf("%s failed for volume %q : %s", e.operation, e.volume, textOf(e.err))
}

// Unwrap returns the underlying error.
func (e *operationError) Unwrap() error { return e.err }

// Timeout is how long the kubelet waits for a pod's volumes before it retries.
const Timeout = 2*time.Minute + 3*time.Second

// UnmountedError aggregates a pod's volume failures, with one *SetUpError per volume.
type UnmountedError struct {
	Causes []*SetUpError
}

// Error joins the messages of all causes.
func (e *UnmountedError) Error() string {
	texts := make([]string, len(e.Causes))
	for i, c := range e.Causes {
		texts[i] = c.Error()
	}
	return strings.Join(texts, "; ")
}

// Unwrap returns the causes.
func (e *UnmountedError) Unwrap() []error {
	out := make([]error, len(e.Causes))
	for i, c := range e.Causes {
		out[i] = c
	}
	return out
}
