// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"context"
	"crypto/tls"

	"github.com/tombolo-dev/tombolo/internal/protocol/joinproto"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// LeaveMode selects how a pool drains the node of a host that leaves.
type LeaveMode string

const (
	// LeaveEvict cordons the node and evicts its pods, subject to their PodDisruptionBudgets.
	LeaveEvict LeaveMode = "evict"
	// LeaveDelete cordons the node and deletes its pods with their grace periods.
	LeaveDelete LeaveMode = "delete"
	// LeaveRelease releases the slot without waiting for the pods.
	LeaveRelease LeaveMode = "release"
)

// LeaveStatus is the progress of leaving a pool.
type LeaveStatus struct {
	// Left is true once the slot is free.
	Left bool
	// Pods lists up to 50 pods that have yet to terminate, as namespace/name. DaemonSet pods come last. Mirror pods are not drained.
	Pods []string
}

// Leave takes one idempotent step toward leaving a pool. The caller repeats it until Left is true. config must present the host's
// certificate and verify the node's.
func Leave(ctx context.Context, dial Dial, config *tls.Config, mode LeaveMode) (LeaveStatus, error) {
	response, err := roundTrip(ctx, dial, config, joinproto.Request{Leave: string(mode)})
	status := LeaveStatus{Left: response.Left}
	for _, pod := range response.Pods {
		status.Pods = append(status.Pods, safetext.Printable(pod))
	}
	return status, err
}
