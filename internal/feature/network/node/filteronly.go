// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// configureFilterOnly enforces the NetworkPolicies on a host that cannot have the cluster network, so that its pods still start.
func (c *Controller) configureFilterOnly(
	ctx context.Context, req *networkpb.ConfigureRequest, host *networkpb.InspectResponse, found warnings,
) error {
	c.turnOff(ctx)
	switch err := c.cluster.watch(ctx, false); {
	case isDenied(err):
		found.add(networkpb.ReasonNetworkPolicyFailed, "The node cannot read the NetworkPolicies: %v", err)
		req.Filter = &networkpb.Filter{} // fails closed: an empty filter denies all traffic
	case err != nil:
		return err
	default:
		c.network.filterOnly = true
		req.Filter = c.rebuildFilter()
	}
	return c.apply(ctx, req, host, found)
}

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
	c.gate.openGate(c.policies.localPods)
	c.snapshots.takeSnapshot(c.tables.table, c.policies.localPods, c.network.externalCNI)
	return nil
}

func (c *Controller) rebuildFilter() *networkpb.Filter {
	c.policies.rebuildPolicies(c.cluster, &services.Table{}, c.network.ownCIDRs)
	c.warnings.reportLimits(nil, c.policies.overLimit)
	return c.policies.filter
}
