// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"
)

// fillBurstPool asks for a machine in each slot whose usage is measured. A process fills the caches of its libraries when it first runs
// a node, so the baseline of a slot that never had a host would be too low.
func (r *run) fillBurstPool(ctx context.Context) error {
	return r.patchDeployment(ctx, appBurst, fmt.Sprintf(`{"replicas": %d}`, poolSize))
}

// enableSpareSlots switches the empty burst pool to slots on demand.
func (r *run) enableSpareSlots(ctx context.Context) error {
	r.report.logf("setting autoscale.spareSlots")
	if err := r.release.enableSpareSlots(ctx); err != nil {
		return err
	}
	return await(ctx, r.limit, func() error { return r.noSurplusSlots(ctx) })
}

// noSurplusSlots returns an error unless the burst pool has just the two ready pods of a pool without machines.
func (r *run) noSurplusSlots(ctx context.Context) error {
	out, err := r.cluster.Kubectl(ctx, "get", "statefulset", objectName(burstPool), "--namespace", releaseNamespace,
		"--output=jsonpath={.spec.replicas} {.status.replicas} {.status.readyReplicas}")
	if err == nil && strings.TrimSpace(out) != "2 2 2" {
		err = fmt.Errorf("the burst pool's wanted, existing and ready pods are %s, want 2 of each", out)
	}
	return err
}
