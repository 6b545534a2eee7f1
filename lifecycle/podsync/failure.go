// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsync

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
)

// imageFailed reports a start that failed for a missing image. Images has already recorded an event with the details.
func (s *starter) imageFailed(ctx context.Context, c *v1.Container, err error) error {
	reason, isImageErr := imageReason(err)
	if ctx.Err() != nil || !isImageErr {
		return fmt.Errorf("starting container %q: %w", c.Name, err)
	}
	return s.reportFailure(c, waiting{reason, err.Error()}, reason, err)
}

// failed reports a failed start to the user, unless err is unreportable.
func (s *starter) failed(ctx context.Context, c *v1.Container, reason string, err error) error {
	if unreportable(ctx, err) {
		return fmt.Errorf("starting container %q: %w", c.Name, err)
	}
	return s.reportFailure(c, waiting{reason, err.Error()}, err.Error(), err)
}

// reportFailure records the event, metric and waiting reason of a failed start.
func (s *starter) reportFailure(c *v1.Container, w waiting, text string, cause error) error {
	s.containerEvent(c, v1.EventTypeWarning, "Failed", "Error: "+text)
	s.syncer.metrics.failed.WithLabelValues(kindOf(s.pod, c.Name).MetricLabel(), w.reason).Inc()
	return s.setWaiting(c, w, cause)
}

// setWaiting caches the container's waiting reason and returns it as an error.
func (s *starter) setWaiting(c *v1.Container, w waiting, cause error) error {
	s.syncer.reasons.Set(s.pod.UID, c.Name, w)
	return &startError{container: c.Name, waiting: w, cause: cause}
}
