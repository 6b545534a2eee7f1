// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"math/rand/v2"
	"time"
)

const (
	reachabilityPeriod = time.Second
	observationTimeout = 5 * time.Second
)

// followReachability keeps the pods not ready in the API while Options.Unreachable is true. The node lifecycle controller does that
// only for a node that stops reporting. The pods become ready again after a new observation, because the host may have rebooted.
func (e *Engine) followReachability(ctx context.Context) {
	ticker := e.clock.NewTicker(reachabilityPeriod)
	defer ticker.Stop()
	var marked bool
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
		switch {
		case e.opts.Unreachable():
			if !marked {
				e.log.Warn("Marking pods not ready because the host is unreachable")
				marked = true
			}
			e.status.SetUnreachable(e.Pods())
		case marked && e.runtimeResponds(ctx):
			e.log.Info("Restoring the readiness of pods because the host is reachable")
			marked = false
			e.status.SetReachable()
		}
	}
}

// runtimeResponds observes one pod, because the PLEG is quiet on a connection that has survived the outage. The pod is a random one, so
// that a pod whose inspection hangs delays no other.
func (e *Engine) runtimeResponds(ctx context.Context) bool {
	pods := e.Pods()
	if len(pods) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, observationTimeout)
	defer cancel()
	_, err := e.pleg.GetNewerThan(ctx, pods[rand.N(len(pods))].UID, e.clock.Now()) //nolint:gosec // not security-sensitive
	return err == nil
}
