// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"log/slog"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// stateSender transfers the network's state to the host, and remembers what the host has accepted.
type stateSender struct {
	host  *hostClient
	index *services.Index
	// storeLists makes the host store the headless endpoints and Service names for offline operation.
	storeLists bool
	logger     *slog.Logger

	// sent is the configuration that the host last accepted, or nil after a failure or a reconnection. version is the host's number for it,
	// or zero if the host has not applied a cluster network.
	sent      *networkpb.ConfigureRequest
	version   uint64
	sentCIDRs []string // the pod CIDRs of the last accepted request that had any
}

// send sends a configuration to the host, and records it as the base of the next incremental update. req must be built from table.
func (s *stateSender) send(ctx context.Context, req *networkpb.ConfigureRequest, table *services.Table) (*networkpb.ConfigureResponse, error) {
	resp, err := s.transfer(ctx, req, table)
	s.sent, s.version = nil, resp.GetVersion()
	if err != nil {
		return nil, err
	}
	s.sent = req
	if len(req.GetPodCidrs()) > 0 {
		s.sentCIDRs = req.GetPodCidrs()
	}
	return resp, nil
}

// difference returns the incremental update from the configuration that the host last accepted to req.
func (s *stateSender) difference(req *networkpb.ConfigureRequest, table *services.Table) *networkpb.UpdateRequest {
	update := &networkpb.UpdateRequest{BaseVersion: s.version, PodCidrs: req.GetPodCidrs(), Added: table.Added, Removed: table.Removed}
	if before, after := s.sent.GetCluster(), req.GetCluster(); before != after {
		update.Added, update.Removed = after.Without(before), before.Without(after)
		proto.Merge(update.Added, table.Added)
		proto.Merge(update.Removed, table.Removed)
	}
	if !proto.Equal(s.sent.GetFilter(), req.GetFilter()) {
		update.Filter = req.GetFilter()
	}
	return update
}

// transfer gives the host a state: as a difference if the host has confirmed the previous one, and otherwise in full.
func (s *stateSender) transfer(ctx context.Context, req *networkpb.ConfigureRequest, table *services.Table) (*networkpb.ConfigureResponse, error) {
	if s.version != 0 && s.sent.GetCluster() != nil && req.GetCluster() != nil {
		resp, err := callHost(ctx, s.host, s.host.Update, s.difference(req, table))
		if err == nil || isTransient(err) {
			return resp, err
		}
		s.logger.Debug("Failed to update the host's network; sending the full state", "error", err)
	}
	full := &networkpb.ConfigureRequest{PodCidrs: req.GetPodCidrs(), Filter: req.GetFilter(), StoreLists: s.storeLists}
	if req.GetCluster() != nil {
		full.Cluster = s.index.Complete(req.GetCluster())
	}
	return callHost(ctx, s.host, s.host.Configure, full)
}
