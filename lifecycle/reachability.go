// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"time"

	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/lifecycle/internal/podstore"
	"github.com/tombolo-dev/tombolo/lifecycle/pleg"
	"github.com/tombolo-dev/tombolo/lifecycle/status"
)

const (
	reachabilityPeriod = time.Second
	observationTimeout = 5 * time.Second
)

// reachability ties the readiness of pods to the reachability of the host.
type reachability struct {
	unreachable func() bool
	pods        *podstore.Store
	pleg        *pleg.PLEG
	status      *status.Manager
	clock       clock.WithTicker
	log         *slog.Logger
}

// run keeps the pods not ready in the API while Options.Unreachable is true. The node lifecycle controller does that
// only for a node that stops reporting. The pods become ready again after a new observation, because the host may have rebooted.
func (r *reachability) run(ctx context.Context) {
	ticker := r.clock.NewTicker(reachabilityPeriod)
	defer ticker.Stop()
	var marked bool
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
		switch {
		case r.unreachable():
			if !marked {
				r.log.Warn("Marking pods not ready because the host is unreachable")
				marked = true
			}
			r.status.SetUnreachable(r.pods.List(nil))
		case marked && r.runtimeResponds(ctx):
			r.log.Info("Restoring the readiness of pods because the host is reachable")
			marked = false
			r.status.SetReachable()
		}
	}
}

// runtimeResponds observes one pod, because the PLEG is quiet on a connection that has survived the outage. The pod is a random one, so
// that a pod whose inspection hangs delays no other.
func (r *reachability) runtimeResponds(ctx context.Context) bool {
	pods := r.pods.List(nil)
	if len(pods) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, observationTimeout)
	defer cancel()
	_, err := r.pleg.GetNewerThan(ctx, pods[rand.N(len(pods))].UID, r.clock.Now()) //nolint:gosec // not security-sensitive
	return err == nil
}
