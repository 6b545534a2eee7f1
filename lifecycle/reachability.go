// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"math/rand/v2"
	"time"
)

const reachabilityPeriod = time.Second

// followReachability keeps the pods not ready in the API while Options.Unreachable is true. The node lifecycle controller does that
// only for a node that stops reporting. The pods become ready again after a new observation, because the host may have rebooted.
func (e *Engine) followReachability(ctx context.Context) {
	ticker := e.clock.NewTicker(reachabilityPeriod)
	defer ticker.Stop()
	var since time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
		switch {
		case e.opts.Unreachable():
			if since.IsZero() {
				e.log.Warn("Marking pods not ready because the host is unreachable")
				since = e.clock.Now()
			}
			e.status.SetUnreachable(e.Pods())
		case !since.IsZero() && e.observedAfter(since):
			e.log.Info("Restoring the readiness of pods because the host is reachable")
			since = time.Time{}
			e.status.SetReachable()
		}
	}
}

// observedAfter reports whether the runtime has been observed after t. If not, it requests a relist, because the PLEG is quiet on a
// connection that has survived the outage. The pod is a random one, so that a pod whose inspection hangs delays no other.
func (e *Engine) observedAfter(t time.Time) bool {
	pods := e.Pods()
	for _, pod := range pods {
		if rs, err := e.pleg.Get(pod.UID); err == nil && rs.ObservedAt.After(t) {
			return true
		}
	}
	if len(pods) > 0 {
		e.pleg.RequestRelist(pods[rand.N(len(pods))].UID) //nolint:gosec // not security-sensitive
	}
	return len(pods) == 0
}
