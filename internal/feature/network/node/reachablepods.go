// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// capturePeriodPerCIDR spaces the updates of Cluster.pod_cidrs, which cost both ends time for each entry. That matters only with a CNI
// that does not use the Nodes' pod CIDRs, where each pod is an entry: 20,000 pods give one update in 2 s.
const capturePeriodPerCIDR = 100 * time.Microsecond

// reachablePods holds the Pods and CapturedPods of services.Input.
type reachablePods struct {
	current, captured *podindex.Index
	capturedAt        time.Time
}

// lags reports whether the host's capture needs another update.
func (r *reachablePods) lags() bool { return r.captured != r.current }

// advance lets the host capture the current pods, unless the previous update is too recent for the size of its table.
func (r *reachablePods) advance(now time.Time, table *services.Table) {
	period := time.Duration(len(table.Cluster.GetPodCidrs())) * capturePeriodPerCIDR
	if r.lags() && now.Sub(r.capturedAt) >= period {
		r.captured = r.current
		r.capturedAt = now
	}
}
