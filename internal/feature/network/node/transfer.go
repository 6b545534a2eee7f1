// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"

	"google.golang.org/protobuf/proto"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
)

// difference returns what the request of the last rebuild changes in the state that the host has accepted.
func (c *Controller) difference(req *networkpb.ConfigureRequest) *networkpb.UpdateRequest {
	update := &networkpb.UpdateRequest{BaseVersion: c.version, PodCidrs: req.GetPodCidrs(), Added: c.table.Added, Removed: c.table.Removed}
	if before, after := c.sent.GetCluster(), req.GetCluster(); before != after {
		update.Added, update.Removed = after.Without(before), before.Without(after)
		proto.Merge(update.Added, c.table.Added)
		proto.Merge(update.Removed, c.table.Removed)
	}
	if !proto.Equal(c.sent.GetFilter(), req.GetFilter()) {
		update.Filter = req.GetFilter()
	}
	return update
}

// transfer gives the host a state: as a difference if the host has confirmed the previous one, and otherwise in full.
func (c *Controller) transfer(ctx context.Context, req *networkpb.ConfigureRequest) (*networkpb.ConfigureResponse, error) {
	if c.version != 0 && c.sent.GetCluster() != nil && req.GetCluster() != nil {
		resp, err := callHost(ctx, c, c.opts.Host.Update, c.difference(req))
		if err == nil || isTransient(err) {
			return resp, err
		}
		c.opts.Logger.Debug("Failed to update the host's network; sending the full state", "error", err)
	}
	full := &networkpb.ConfigureRequest{PodCidrs: req.GetPodCidrs(), Filter: req.GetFilter(), StoreLists: c.opts.SnapshotChanged != nil}
	if req.GetCluster() != nil {
		full.Cluster = c.index.Complete(req.GetCluster())
	}
	return callHost(ctx, c, c.opts.Host.Configure, full)
}
