// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// updateFilterOnly sends changed NetworkPolicy rules to a host that enforces them without having the cluster network.
func (c *Controller) updateFilterOnly(ctx context.Context) error {
	othersChanged := c.signal.othersChanged.Swap(false)
	podsChanged := c.signal.podsChanged.Swap(false)
	if !othersChanged && !podsChanged {
		return nil
	}
	filter := c.rebuildFilter()
	if !proto.Equal(filter, c.sender.sent.GetFilter()) {
		return c.send(ctx, &networkpb.ConfigureRequest{Filter: filter})
	}
	c.gate.openGate(c.policies)
	c.snapshots.takeSnapshot(c.tables.table, c.policies.localPods, c.network.externalCNI)
	return nil
}

// rebuildFilter compiles the NetworkPolicies for a host without the cluster network.
func (c *Controller) rebuildFilter() *networkpb.Filter {
	c.policies.rebuildPolicies(c.cluster, &services.Table{}, c.network.ownCIDRs)
	c.warnings.reportLimits(nil, c.policies.overLimit)
	return c.policies.filter
}
