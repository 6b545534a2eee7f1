// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// watch starts the informers on first use, and waits for their first lists.
func (c *Controller) watch(ctx context.Context) error {
	if c.watcher == nil {
		w, err := withCredentials(ctx, c, func(ctx context.Context, client kubernetes.Interface) (*watcher, error) {
			return newWatcher(ctx, c.opts.Client, client, &c.opts.Settings)
		})
		if err != nil {
			return err
		}
		c.watcher = w
		w.track(c.wake)
		objectcache.Group{w.services, w.slices}.Start(ctx, &c.running, func() {})
		w.others().Start(ctx, &c.running, c.notify)
	}
	informers := append(c.watcher.others(), c.watcher.services, c.watcher.slices)
	// A denied request is repeated only while traffic flows, so that an API outage does not hold up a reconnection.
	connected := c.tunnels != nil && c.tunnels.Err() == nil
	if c.peers == nil && (c.opts.PodToPod || c.opts.PeerPort >= 0) && (!c.peersDenied || connected) {
		peers, err := withCredentials(ctx, c, peer.NewWatch)
		switch {
		case err == nil:
			c.peers = peers
			peers.Informers().Start(ctx, &c.running, c.notify)
		case c.peersDenied:
		case !isDenied(err):
			return err
		default: // Services and the gateway work without this permission
			c.peersDenied = true
			c.opts.Logger.Info("Pods cannot reach other Tombolo hosts, or the unlisted ports of headless Services; grant list and watch on nodes and on leases in kube-node-lease", "error", err)
		}
	}
	if c.peers != nil {
		informers = append(informers, c.peers.Informers()...)
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	if err := informers.AwaitSync(ctx); err != nil {
		return err
	}
	if _, known := c.opts.Statuses(); !known { // without them, stale EndpointSlices would take the local backends from the host
		return fmt.Errorf("waiting for the first list of the node's pods: %w", errdefs.ErrUnavailable)
	}
	return nil
}

// topology is the part of services.Input that a change of a Service does not affect.
type topology struct {
	serviceCIDRs, peers []netip.Prefix
	site                []*networkpb.SitePeer
	machines            []*v1.Node
	pods                []*v1.Pod
}

// readTopology also updates the directory and the address scope.
func (c *Controller) readTopology() topology {
	t := topology{serviceCIDRs: c.watcher.serviceCIDRs()}
	if c.peers != nil {
		t.machines = objectcache.List[*v1.Node](c.peers.Nodes)
		directory := c.peers.Directory(WholePool(c.opts.Pool))
		c.setOtherNodes(directory.Others(c.opts.NodeName), t.machines)
		if c.directory.Store(directory); c.usesPeerPort() {
			t.peers, t.site = directory.Reachable(c.opts.NodeName), c.site.peers(directory, c.opts.NodeName)
		}
	}
	if c.opts.PodToPod {
		t.pods = objectcache.List[*v1.Pod](c.watcher.pods)
	}
	return t
}

// rebuild updates the node's own state from the informers, and returns the host's part of it without the lists that services.Index
// leaves out. The caller must send it, unless the host has no state to update.
func (c *Controller) rebuild(ctx context.Context) *networkpb.ConfigureRequest {
	othersChanged := c.othersChanged.Swap(false)
	if othersChanged {
		c.topology = c.readTopology()
	}
	in := services.Input{
		ServiceCIDRs: c.topology.serviceCIDRs, Machines: c.topology.machines, Peers: c.topology.peers, Site: c.topology.site,
		Node: c.opts.NodeName, Own: append(interfaceAddresses(), c.opts.NodeIP()), Pool: WholePool(c.opts.Pool),
		PodCIDRs: c.ownCIDRs, Inbound: c.hostAccepts, HostRoutes: c.opts.HostRoutes, Expose: c.opts.Expose,
		ClusterDNS: c.opts.ClusterDNS, Domain: c.domain(), Egress: c.opts.Egress, KubeletAPI: c.opts.KubeletAPI,
		HostInbound: c.ReplacesHostIPs(), HostNodePorts: c.opts.HostNodePorts,
	}
	c.podState = c.describePods()
	in.OwnPods, _ = c.opts.Statuses()
	in.HostIPs, _ = networkpb.Parse(c.HostIPs(), netip.ParseAddr) // they are validated already
	if in.KubeletAPI.Addr().IsUnspecified() {
		in.KubeletAPI = netip.AddrPortFrom(c.opts.NodeIP(), in.KubeletAPI.Port())
	}
	if node := c.opts.Node(); node != nil {
		in.Zone = node.Labels[v1.LabelTopologyZone]
	}
	if c.opts.NodePorts {
		in.NodeIP = c.opts.NodeIP()
	}
	if c.opts.PodToPod {
		in.Pods, in.Nodes = c.topology.pods, in.Machines
	}
	deleted := c.watcher.take(&in)
	previous, table := c.table, c.index.Update(in, deleted)
	if c.table = table; othersChanged || !c.opts.NetworkPolicy || !sameDNS(previous, table) {
		c.filter = c.rebuildPolicies(table)
	}
	req := &networkpb.ConfigureRequest{Cluster: table.Cluster, Filter: c.filter}
	c.dialer.SetTable(table)
	c.listeners.sync(ctx, table.Listeners)
	c.warnPods(ctx, table)
	return req
}

// sameDNS reports whether two tables agree in all that the filter takes from the Services.
func sameDNS(a, b *services.Table) bool {
	return slices.Equal(a.Cluster.GetDnsServers(), b.Cluster.GetDnsServers()) && slices.Equal(a.DNSEndpoints, b.DNSEndpoints)
}

// describePods returns what a rebuild needs to know of the pods beyond the EndpointSlices: which pods use the host network and, while
// the slices are stale, which are ready.
func (c *Controller) describePods() map[types.UID]bool {
	state := map[types.UID]bool{}
	for _, pod := range c.opts.Pods() {
		if pod.Spec.HostNetwork {
			state[pod.UID] = false
		}
	}
	if c.table.Stale {
		pods, _ := c.opts.Statuses()
		for _, pod := range pods {
			state[pod.UID] = services.IsReady(pod)
		}
	}
	return state
}

func interfaceAddresses() (own []netip.Addr) {
	addresses, _ := net.InterfaceAddrs() // the node IP is excluded in any case
	for _, address := range addresses {
		if prefix, err := netip.ParsePrefix(address.String()); err == nil {
			own = append(own, prefix.Addr())
		}
	}
	return own
}

// update applies a change of the watched objects. Most changes concern only the node and send nothing.
func (c *Controller) update(ctx context.Context) error {
	req := c.rebuild(ctx)
	switch {
	case c.sent.GetCluster() == nil:
		return nil
	case !c.difference(req).Changes():
		c.openGate()
		c.takeSnapshot()
		return nil
	}
	return c.send(ctx, req)
}
