// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/util/backoff"
)

// progressInterval is the interval between "Still pulling" events.
const progressInterval = time.Minute

// reportProgress emits periodic events about a pull until stop is called. They show only elapsed time: CRI reports no progress.
func (m *Manager) reportProgress(ctx context.Context, r *request, began time.Time) (stop func()) {
	return backoff.Repeat(ctx, m.opts.Clock, progressInterval, progressInterval, func() {
		elapsed := m.opts.Clock.Since(began).Truncate(time.Second)
		m.event(r, v1.EventTypeNormal, eventPulling, fmt.Sprintf("Still pulling image %q after %v", r.named, elapsed))
	})
}
