// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"log/slog"
	"net/netip"
	"reflect"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/feature/network/snapshot"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// podPrefixPeriod is how long a change of only the other nodes' pod prefixes waits for a snapshot. With a CNI that ignores the Nodes' pod
// CIDRs, each pod of the cluster is a prefix, and the host writes every snapshot to its disk.
const podPrefixPeriod = time.Hour

// snapshotter keeps the network's entry for the offline checkpoint.
type snapshotter struct {
	sender *stateSender
	dns    *dnsSettings
	// changed is Options.SnapshotChanged.
	changed func()
	clock   clock.PassiveClock
	logger  *slog.Logger

	snapshot atomic.Pointer[snapshot.Network]
	// podPrefixes is Cluster.pod_cidrs of the snapshot, which was taken at takenAt.
	podPrefixes []string
	takenAt     time.Time
}

// Snapshot returns the state that the host last accepted, or nil. Its pod prefixes may be older. It must not be modified.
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
	if err := s.publish(next, req); err != nil {
		s.logger.Warn("Failed to encode the network for the offline checkpoint", "error", err)
	}
}

// publish completes next with req, and makes it the snapshot if it has a change that is due.
func (s *snapshotter) publish(next *snapshot.Network, req *networkpb.ConfigureRequest) (err error) {
	current := req.GetCluster().GetPodCidrs()
	due := current
	if s.clock.Since(s.takenAt) < podPrefixPeriod {
		due = s.podPrefixes
	}
	next.Request, err = encodeWithPrefixes(req, due)
	if err != nil || reflect.DeepEqual(s.snapshot.Load(), next) {
		return err
	}
	next.Request, err = encodeWithPrefixes(req, current)
	if err != nil {
		return err
	}
	s.podPrefixes = current
	s.takenAt = s.clock.Now()
	s.snapshot.Store(next)
	s.changed()
	return nil
}

// encodeWithPrefixes sets the other nodes' pod prefixes in req, and returns its wire format.
func encodeWithPrefixes(req *networkpb.ConfigureRequest, prefixes []string) ([]byte, error) {
	if req.Cluster != nil {
		req.Cluster.PodCidrs = prefixes
	}
	return proto.MarshalOptions{Deterministic: true}.Marshal(req)
}
