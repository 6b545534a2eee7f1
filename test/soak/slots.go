// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// enableSpareSlots switches the empty burst pool to slots on demand.
func (r *run) enableSpareSlots(ctx context.Context) error {
	r.report.logf("setting autoscale.spareSlots")
	if err := r.release.enableSpareSlots(ctx); err != nil {
		return err
	}
	return await(ctx, r.limit, func() error { return r.noSurplusSlots(ctx) })
}

// warmUpSlots gives a host to each slot that keeps its pod, and frees it again. enableSpareSlots has replaced one of these pods, and a
// process fills the caches of its libraries when it first runs a node, so its baseline would otherwise be too low.
func (r *run) warmUpSlots(ctx context.Context) error {
	begin := time.Now()
	if err := r.createWorkloads(ctx, "slots"); err != nil {
		return err
	}
	if err := r.patchDeployment(ctx, appBurst, fmt.Sprintf(`{"replicas": %d}`, poolSize)); err != nil {
		return err
	}
	if !r.checkConvergence(ctx) {
		return r.report.err()
	}
	if err := r.finishWorkloads(ctx, begin); err != nil {
		return err
	}
	r.require(ctx, checkMachines, func() error { return r.noMachinesLeft(ctx) })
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
