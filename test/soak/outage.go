// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// injectOutage stops the API server, and cuts the links of the edge hosts meanwhile. The API server returns only after the traffic
// has. No other fault may overlap, because a node process that starts waits for the API server.
func (r *run) injectOutage(ctx context.Context, o outage) error {
	if !sleep(ctx, o.at) {
		return ctx.Err()
	}
	r.faults.Add(1)
	r.report.logf("fault: outage of the API server")
	if err := r.cluster.KillAPIServer(); err != nil {
		return err
	}
	sleep(ctx, o.cutAfter)
	r.requireTraffic(ctx, "with connected hosts")
	err := cutLinks(r.edge, func() {
		r.report.logf("fault: %s of each edge host, for %s", faultCut, o.cutLength)
		sleep(ctx, o.cutLength)
	})
	if err == nil {
		r.requireTraffic(ctx, "after the return of the links")
	}
	return errors.Join(err, r.cluster.StartAPIServer(ctx))
}

// cutLinks keeps the links of all machines cut during wait.
func cutLinks(machines []*machine, wait func()) error {
	if len(machines) == 0 {
		wait()
		return nil
	}
	var others error
	err := machines[0].cutLink(func() { others = cutLinks(machines[1:], wait) })
	return errors.Join(err, others)
}

// requireTraffic waits until each client reaches each of its targets.
func (r *run) requireTraffic(ctx context.Context, when string) {
	begin := time.Now()
	flows := r.require(ctx, checkTraffic, func() error {
		if err := r.trafficFlows(); err != nil {
			return fmt.Errorf("%s: %w", when, err)
		}
		return nil
	})
	if flows {
		r.report.logf("%s, all traffic flows within %s", when, time.Since(begin).Round(time.Second))
	}
}
