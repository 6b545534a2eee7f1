// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/test/bubble"
)

func TestCheckpointGetsPodPrefixesHourlyAndPoliciesAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := newVersionedHost(t)
		h.tunnels.Close()
		changes := 0
		h.env.SnapshotChanged = func() { changes++ }
		sent := h.sender.Sent
		for minute := 1; minute <= 61; minute++ {
			time.Sleep(time.Minute)
			sent.Cluster.PodCidrs = []string{fmt.Sprintf("198.51.100.%d/32", minute)}
			sent.Cluster.NodeAddresses = []string{fmt.Sprintf("192.0.2.%d", minute)} // must cause no update
			h.snapshots.Take(h.tables.table, h.policies.Owners, false)
		}
		want := func(count int, prefixes string) {
			t.Helper()
			stored := &networkpb.ConfigureRequest{}
			if err := proto.Unmarshal(h.snapshots.Snapshot().Request, stored); err != nil {
				t.Fatal(err)
			}
			if changes != count || fmt.Sprint(stored.GetCluster().GetPodCidrs()) != prefixes || !proto.Equal(stored.GetFilter(), sent.GetFilter()) {
				t.Errorf("the checkpoint has %v after %d changes, want %s and the current filter after %d", stored, changes, prefixes, count)
			}
		}
		want(1, "[198.51.100.60/32]")
		sent.Filter = &networkpb.Filter{OpenEgress: []string{"10.251.2.5"}}
		h.snapshots.Take(h.tables.table, h.policies.Owners, false)
		want(2, "[198.51.100.61/32]")
	})
}
