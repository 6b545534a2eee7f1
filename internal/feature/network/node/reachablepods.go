// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// capturePeriodPerCIDR rate-limits the updates of the pod CIDRs that the host intercepts, because each entry costs the
// node and the host time. That matters only with a CNI that does not use the Nodes' pod CIDRs, where each pod is an
// entry: 20,000 pods give one update in 2 s.
const capturePeriodPerCIDR = 100 * time.Microsecond

// reachablePods holds two versions of the cluster's pods for --pod-to-pod: the current one, and the possibly older one
// whose IPs the host intercepts (captures).
type reachablePods struct {
	current, captured *podindex.Index
	capturedAt        time.Time
}

// lags reports whether the cluster's pods have changed since the pod IPs that the host intercepts were last updated.
func (r *reachablePods) lags() bool { return r.captured != r.current }

// advance selects the current pods for interception by the host, unless the rate limit, which grows with the number of CIDRs, defers that.
func (r *reachablePods) advance(now time.Time, table *services.Table) {
	period := time.Duration(len(table.Cluster.GetPodCidrs())) * capturePeriodPerCIDR
	if r.lags() && now.Sub(r.capturedAt) >= period {
		r.captured = r.current
		r.capturedAt = now
	}
}
