// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"

	v1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/tombolo-dev/tombolo/internal/host"
)

// Found is an image that is present on the host, with the pull records of the same moment.
type Found struct {
	status  *runtimeapi.Image
	records []host.ImageRecord
}

// Status returns the runtime's status of the image if its reference is ref, and otherwise nil. f may be nil.
func (f *Found) Status(ref string) *runtimeapi.Image {
	if f == nil || f.status.GetId() != ref {
		return nil
	}
	return f.status
}

// Find makes the host calls of EnsureImage ahead of time. It records nothing and grants no access. It returns nil
// if the image is always pulled or is not present, or if a call failed.
func (m *Manager) Find(ctx context.Context, container *v1.Container) *Found {
	image, err := withDefaultTag(container.Image)
	if err != nil || pullPolicy(container, image) == v1.PullAlways {
		return nil
	}
	// An authenticated pull may deliver the image between the two calls, and may no longer be in flight when the result is used.
	pulls := m.access.pulls()
	if len(m.access.inFlight()) > 0 {
		return nil
	}
	found, statusErr, recordsErr := m.fetch(ctx, image)
	if found.status == nil || statusErr != nil || recordsErr != nil || m.access.pulls() != pulls {
		return nil
	}
	return &found
}
