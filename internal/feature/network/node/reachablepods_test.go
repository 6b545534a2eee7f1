// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"time"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

func TestReachablePodsSpaceTheUpdatesOfALargeCapture(t *testing.T) {
	for cidrs, want := range map[int]int{400: 100, 20000: 5} {
		table := &services.Table{Cluster: &networkpb.Cluster{PodCidrs: make([]string, cidrs)}}
		var pods reachablePods
		updates, now := 0, time.Unix(0, 0)
		for range 100 {
			now = now.Add(minUpdateInterval)
			pods.current = podindex.New()
			pods.advance(now, table)
			if !pods.lags() {
				updates++
			}
		}
		pods.advance(now.Add(minUpdateInterval), table)
		if updates != want || pods.lags() {
			t.Errorf("%d CIDRs: %d updates, want %d; the last change is pending: %t", cidrs, updates, want, pods.lags())
		}
	}
}
