// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"
)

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
