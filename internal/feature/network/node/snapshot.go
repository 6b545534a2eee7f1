// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"log/slog"
	"net/netip"
	"reflect"
	"sync/atomic"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/feature/network/snapshot"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// snapshotter keeps the network's entry for the offline checkpoint.
type snapshotter struct {
	sender *stateSender
	dns    *dnsSettings
	// changed is Options.SnapshotChanged.
	changed func()
	logger  *slog.Logger

	snapshot atomic.Pointer[snapshot.Network]
}

// Snapshot returns the state that the host last accepted, or nil. It must not be modified.
func (s *snapshotter) Snapshot() *snapshot.Network { return s.snapshot.Load() }

// takeSnapshot requires that the host has the state of the last rebuild.
func (s *snapshotter) takeSnapshot(table *services.Table, localPods map[netip.Addr]types.UID, externalCNI bool) {
	if s.changed == nil {
		return
	}
	req := &networkpb.ConfigureRequest{PodCidrs: s.sender.sentCIDRs, Filter: s.sender.sent.GetFilter()}
	next := &snapshot.Network{ExternalCNI: externalCNI}
	if cluster := s.sender.sent.GetCluster(); cluster != nil {
		// A host that confirms versions stores the large lists itself, so that their changes do not resend the checkpoint's entry.
		if req.UseStoredLists = s.sender.version != 0; req.UseStoredLists {
			req.Cluster = proto.CloneOf(cluster)
		} else {
			req.Cluster = s.sender.index.Complete(cluster)
		}
		req.Cluster.LocalServices, req.Cluster.Names = nil, nil
		next.Local = table.Local
	}
	if req.Cluster != nil || req.Filter != nil {
		next.Owners = localPods
	}
	next.DNS, next.HostDNS = s.dns.dns()
	var err error
	if next.Request, err = (proto.MarshalOptions{Deterministic: true}).Marshal(req); err != nil {
		s.logger.Warn("Failed to encode the network for the offline checkpoint", "error", err)
	} else if !reflect.DeepEqual(s.snapshot.Swap(next), next) {
		s.changed()
	}
}
