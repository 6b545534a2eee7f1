// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// rebuild recomputes the Service table and the NetworkPolicies from the informers. It returns the host's configuration without the headless
// endpoints and Service names, which services.Index tracks. The caller must send it, unless the host has no state to update.
func (c *Controller) rebuild(ctx context.Context) *networkpb.ConfigureRequest {
	othersChanged := c.signal.othersChanged.Swap(false)
	podsChanged := c.signal.podsChanged.Swap(false)
	if othersChanged {
		c.tables.topology = c.cluster.readTopology(c.network)
	}
	if othersChanged && c.dialer.preserver != nil {
		c.dialer.preserver.locator.Store(newPodLocator(c.cluster.allPods.Snapshot, c.tables.topology.ordinaryNodes, c.opts.NodeIP()))
	}
	if c.opts.PodToPod && (othersChanged || podsChanged) {
		c.tables.pods.current = c.cluster.pods()
	}
	c.tables.pods.advance(c.opts.Clock.Now(), c.tables.table)
	previous := c.tables.table
	c.pods.record(previous.Stale)
	table := c.tables.rebuildTable(c.network, &c.cluster.watcher.serviceChanges)
	if othersChanged || podsChanged || !c.policies.enforced || !sameDNS(previous, table) {
		c.policies.rebuildPolicies(c.cluster, table, c.network.ownCIDRs)
	}
	req := &networkpb.ConfigureRequest{Cluster: table.Cluster, Filter: c.policies.filter}
	c.dialer.SetTable(table)
	c.listeners.sync(ctx, table.Listeners)
	c.podWarner.warnPods(ctx, c.network, table)
	c.nameservers.schedule(c.opts.Clock.Now())
	c.warnings.reportLimits(table.OverLimit, c.policies.overLimit)
	return req
}

// refreshPolicies gives the dialer the current policies while a call to the host is outstanding, so that a host cannot keep an old
// policy in effect by stalling. The changes stay marked for the next rebuild.
func (c *Controller) refreshPolicies() {
	changed := c.signal.othersChanged.Load() || c.signal.podsChanged.Load()
	if changed && c.dialer.policies.Load() != nil {
		policies, _ := c.policies.evaluator(c.cluster, c.network.ownCIDRs)
		c.dialer.SetPolicies(policies)
	}
}

// sameDNS reports whether two Service tables have the same DNS servers and endpoints. The NetworkPolicy filter depends on no other Service.
func sameDNS(a, b *services.Table) bool {
	return slices.Equal(dnsAddresses(a), dnsAddresses(b)) && slices.Equal(a.DNSEndpoints, b.DNSEndpoints)
}

// dnsAddresses returns the addresses at which the host's DNS proxy is to answer.
func dnsAddresses(table *services.Table) []string {
	return slices.Concat(table.Cluster.GetDnsServers(), table.Cluster.GetDnsAliases())
}

// update applies a change of the watched objects. Most changes concern only the node and send nothing.
func (c *Controller) update(ctx context.Context) error {
	if c.network.filterOnly {
		return c.updateFilterOnly(ctx)
	}
	req := c.rebuild(ctx)
	switch {
	case c.sender.sent.GetCluster() == nil:
		return nil
	case !c.sender.difference(req, c.tables.table).Changes():
		c.gate.openGate(c.policies)
		c.snapshots.takeSnapshot(c.tables.table, c.policies.localPods, c.network.externalCNI)
		return nil
	}
	return c.send(ctx, req)
}

// send sends the configuration to the host. On success, it lets waiting containers start, and updates the pods' DNS settings, the offline
// checkpoint and the warnings.
func (c *Controller) send(ctx context.Context, req *networkpb.ConfigureRequest) error {
	resp, err := c.sender.send(ctx, req, c.tables.table)
	if err != nil {
		return err
	}
	c.dns.hostRoutes.Store(resp.GetHostRoutes())
	c.gate.unfiltered = req.GetFilter() != nil && !resp.GetFiltered() && !c.network.externalCNI
	if req.GetCluster() != nil || c.network.filterOnly {
		c.gate.openGate(c.policies)
	}
	c.nameservers.served = resp.GetDnsServers()
	c.dns.setServers(req.GetCluster().GetDnsServers(), resp.GetDnsServers())
	c.snapshots.takeSnapshot(c.tables.table, c.policies.localPods, c.network.externalCNI)
	c.warnings.siteMetrics.peers.Set(float64(len(req.GetCluster().GetSitePeers())))
	c.warnings.reportHostWarnings(resp.GetWarnings())
	return nil
}
