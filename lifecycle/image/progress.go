// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"fmt"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
)

// progressInterval is the interval between "Still pulling" events.
const progressInterval = time.Minute

// withProgressEvents calls pull and emits periodic events until it returns. They show only elapsed time: CRI reports no progress.
func (m *Manager) withProgressEvents(r *request, began time.Time, pull func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { m.reportProgress(r, began, done) })
	defer wg.Wait()
	defer close(done)
	pull()
}

func (m *Manager) reportProgress(r *request, began time.Time, done <-chan struct{}) {
	timer := m.clock.NewTimer(progressInterval)
	defer timer.Stop()
	for {
		select {
		case <-done:
			return
		case <-timer.C():
			m.event(r, v1.EventTypeNormal, eventPulling, fmt.Sprintf("Still pulling image %q after %v", r.named, m.clock.Since(began).Truncate(time.Second)))
			timer.Reset(progressInterval)
		}
	}
}
