// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"reflect"

	"google.golang.org/protobuf/proto"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/snapshot"
)

// Snapshot returns the state that the host last accepted, or nil. It must not be modified.
func (c *Controller) Snapshot() *snapshot.Network { return c.snapshot.Load() }

// takeSnapshot requires that the host has the state of the last rebuild.
func (c *Controller) takeSnapshot() {
	if c.opts.SnapshotChanged == nil {
		return
	}
	req := &networkpb.ConfigureRequest{PodCidrs: c.sentCIDRs, Filter: c.sent.GetFilter()}
	next := &snapshot.Network{ExternalCNI: c.externalCNI}
	if cluster := c.sent.GetCluster(); cluster != nil {
		// A host that confirms versions stores the large lists itself, so that their changes do not resend the checkpoint's entry.
		if req.UseStoredLists = c.version != 0; req.UseStoredLists {
			req.Cluster = proto.CloneOf(cluster)
		} else {
			req.Cluster = c.index.Complete(cluster)
		}
		req.Cluster.LocalServices, req.Cluster.Names = nil, nil
		next.Local, next.Owners = c.table.Local, c.localPods
	}
	next.DNS, next.HostDNS = c.dns()
	var err error
	if next.Request, err = (proto.MarshalOptions{Deterministic: true}).Marshal(req); err != nil {
		c.opts.Logger.Warn("Failed to encode the network for the offline checkpoint", "error", err)
	} else if !reflect.DeepEqual(c.snapshot.Swap(next), next) {
		c.opts.SnapshotChanged()
	}
}
