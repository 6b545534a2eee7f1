// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	utilnet "k8s.io/utils/net"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/safetext"
)

// apiTimeout bounds a request to the API server. It is short, because pod traffic waits for a reconciliation after each reconnection.
const apiTimeout = 5 * time.Second

// maxHostSubnets limits how many of the subnets that a host reports are processed, to bound the node's work.
const maxHostSubnets = 64

// hostNetwork is what the reconciliations have established about the host's pod network.
type hostNetwork struct {
	// ownCIDRs are the node's pod CIDRs in the built-in pod network, and hostAccepts is whether the host accepts inbound flows to them.
	ownCIDRs    []netip.Prefix
	hostAccepts bool
	externalCNI bool
	// subnets are the networks that the host is attached to, and routes those to which it has a specific route.
	subnets, routes []netip.Prefix
	// claimPending is set while a transient error keeps the node from learning its pod CIDRs, as when a restarted process has connected to
	// its host but not yet read its Node.
	claimPending bool
	// filterOnly is set if the host enforces NetworkPolicies but has no cluster network, as with --cluster-network=off.
	filterOnly bool
	site       site
	// ipv6 is whether the host's kernel supports IPv6.
	ipv6 bool
}

// reconcile brings the host's network in line with the settings. After a transient error, the host keeps its previous state.
func (c *Controller) reconcile(ctx context.Context) error {
	found := warnings{}
	offReason, err := c.configure(ctx, found)
	if isTransient(err) {
		c.opts.Logger.Debug("Failed to configure the host's network", "error", err)
		return err
	}
	if err != nil {
		offReason = safetext.Excerpt(err.Error())
		c.network.filterOnly = false
		if !c.scope.known() && !c.network.claimPending { // a host that cannot be inspected may still have a working CNI
			c.scope.setUnmanaged()
		}
	}
	if offReason != "" && !c.network.filterOnly {
		if c.network.externalCNI || !c.policies.enforced {
			c.gate.setGate(gate{open: true})
		} else {
			found.add(networkpb.ReasonNetworkPolicyFailed, "Containers do not start, because NetworkPolicy cannot be enforced: %s", offReason)
			c.gate.setGate(gate{failure: "the node cannot enforce NetworkPolicy: " + offReason})
		}
	}
	c.hostIPs.addRejectedHostIPs(found)
	c.opts.addDomainMismatch(found)
	c.nameservers.schedule(c.opts.Clock.Now())
	c.warnings.reportProblems(found)
	c.status.logState(offReason, *c.dns.servers.Load())
	c.publishReport()
	c.dns.markDecided()
	return err
}

// configure inspects the host and sends it the network configuration. It returns why the cluster network is off, or "", and adds the
// problems that need an administrator's attention to found.
func (c *Controller) configure(ctx context.Context, found warnings) (offReason string, err error) {
	host, err := callHost(ctx, c.host, c.host.Inspect, &networkpb.InspectRequest{})
	if errdefs.IsUnavailable(err) {
		c.followOfflineEngine(ctx)
	}
	if err != nil {
		return "", err
	}
	c.runningPods.offline.Store(nil)
	decision := c.opts.Decide(host)
	c.status.metaPlugin.Store(host.MetaPlugin)
	c.status.builtIn.Store(new(decision.BuiltIn))
	c.policies.setEnforced(decision.NetworkPolicy)
	c.network.site = c.opts.siteOf(host)
	c.network.subnets, _ = networkpb.Parse(host.GetSubnets()[:min(len(host.GetSubnets()), maxHostSubnets)], netip.ParsePrefix)
	c.network.ipv6 = host.GetIpv6()
	c.dns.ipv6HostRoutes.Store(host.GetIpv6())
	c.network.routes, _ = networkpb.Parse(host.GetRoutes()[:min(len(host.GetRoutes()), maxHostSubnets)], netip.ParsePrefix)
	addProblems(found, host, decision)
	c.network.externalCNI, c.network.hostAccepts = host.GetPodNetwork() == networkpb.PodNetwork_POD_NETWORK_EXTERNAL, host.GetAcceptsInbound()
	if c.network.externalCNI && decision.NetworkPolicy && decision.NoClusterNetwork == "" {
		found.add(networkpb.ReasonNetworkPolicyFailed,
			"The host has its own CNI, which must enforce NetworkPolicy for the traffic that does not cross the link")
	}
	req := &networkpb.ConfigureRequest{}
	if decision.BuiltIn {
		req.PodCidrs, err = c.claimer.podCIDRs(ctx, host)
		if err != nil {
			if !isTransient(err) {
				found.add(networkpb.ReasonPodNetworkFailed, "Failed to claim a pod CIDR: %v", err)
			}
			if len(host.GetPodCidrs()) == 0 {
				return "", err
			}
		}
	}
	if !decision.BuiltIn || len(req.PodCidrs) > 0 { // the host's own report must not decide which addresses this node claims
		c.network.ownCIDRs, _ = networkpb.Parse(req.PodCidrs, netip.ParsePrefix)
	}
	c.network.claimPending = isTransient(err) && len(c.network.ownCIDRs) == 0
	c.scope.setPodNetwork(c.network, host, decision.BuiltIn, err)
	if !c.network.claimPending {
		c.hostIPs.setHostAddresses(c.network.ownCIDRs, decision.NoClusterNetwork == "" && host.GetAcceptsHostInbound())
	}
	c.network.filterOnly = false
	return c.configureCluster(ctx, req, host, decision, found)
}

// startWatches starts the informers that the decision needs. It returns why the cluster network is off, or "", and whether the node has the
// informers for NetworkPolicy. A missing permission turns the cluster network off.
func (c *Controller) startWatches(ctx context.Context, d Decision, found warnings) (offReason string, hasPolicies bool, err error) {
	wanted := d.NoClusterNetwork == ""
	denied := func(err error, remedy string) string {
		reason := fmt.Sprintf("%v; %s", err, remedy)
		if wanted {
			found.add(networkpb.ReasonClusterNetworkFailed, "Pods cannot reach the cluster: %s", reason)
		}
		return reason
	}
	hasPolicies = d.NetworkPolicy && (d.BuiltIn || wanted)
	if hasPolicies {
		if err := c.cluster.watchPolicies(ctx); isDenied(err) {
			return denied(err, policyRemedy), false, nil
		} else if err != nil {
			return "", false, err
		}
	}
	if !wanted {
		return d.NoClusterNetwork, hasPolicies, nil
	}
	err = c.cluster.watch(ctx, c.tunnels.connected())
	if isDenied(err) {
		remedy := "grant list and watch on " + strings.Join(c.opts.watched(), ", ") + ", or set --cluster-network=off"
		return denied(err, remedy), hasPolicies, nil
	}
	return "", hasPolicies, err
}

// configureCluster adds the Service state and the NetworkPolicy filter to req, and sends it to the host. If the decision or RBAC rules out
// the cluster network, it sends at most the filter, and returns the reason.
func (c *Controller) configureCluster(
	ctx context.Context, req *networkpb.ConfigureRequest, host *networkpb.InspectResponse, d Decision, found warnings,
) (string, error) {
	offReason, hasPolicies, err := c.startWatches(ctx, d, found)
	if err != nil {
		return "", err
	}
	filterOnly := offReason != "" && hasPolicies && d.BuiltIn
	if offReason == "" || filterOnly {
		if err := c.cluster.awaitSync(ctx); err != nil {
			return "", err
		}
	}
	switch {
	case filterOnly:
		c.turnOff(ctx)
		c.network.filterOnly = true
		req.Filter = c.rebuildFilter()
	case offReason != "":
		c.turnOff(ctx)
		if d.NetworkPolicy {
			req.Filter = &networkpb.Filter{} // fails closed: an empty filter denies all traffic
		}
	case c.network.claimPending && (c.network.site.address.IsValid() || c.cluster.hasPeerRecord()):
		// Until the node knows its pod CIDRs, the configuration would omit the other hosts. Sending it would cut the direct connections to
		// them, and reject new ones.
		return "", errScopeUnknown
	default:
		c.signal.othersChanged.Store(true) // the inspection may have changed the pod CIDRs or the site
		state := c.rebuild(ctx)
		req.Cluster, req.Filter = state.Cluster, state.Filter
		c.opts.addUnmetSettings(found, host, state.GetCluster(), c.network.externalCNI)
		c.tunnels.ensureTunnels(ctx, host.GetTunnelInstance())
		if err := c.peerPort.listenForPeers(ctx, c.network); err != nil {
			found.add(networkpb.ReasonClusterNetworkFailed, "The cluster cannot reach the pods on this host: %v", err)
		}
	}
	return offReason, c.apply(ctx, req, host, found)
}

// apply sends the request. If the host rejects new pod CIDRs, the cluster network carries on with the installed ones.
func (c *Controller) apply(ctx context.Context, req *networkpb.ConfigureRequest, host *networkpb.InspectResponse, found warnings) error {
	err := c.send(ctx, req)
	changesCIDRs := len(req.PodCidrs) > 0 && !slices.Equal(req.PodCidrs, host.GetPodCidrs())
	if err != nil && !isTransient(err) && changesCIDRs && len(host.GetPodCidrs()) > 0 {
		found.add(networkpb.ReasonPodNetworkFailed, "Failed to change the pod CIDRs to %v: %v", req.PodCidrs, err)
		req.PodCidrs, changesCIDRs = nil, false
		err = c.send(ctx, req)
	}
	switch {
	case err == nil || isTransient(err):
	case changesCIDRs || req.Cluster == nil:
		found.add(networkpb.ReasonPodNetworkFailed, "Failed to set up the pod network: %v", err)
	default:
		found.add(networkpb.ReasonClusterNetworkFailed, "Failed to set up the cluster network: %v", err)
	}
	return err
}

func addProblems(found warnings, host *networkpb.InspectResponse, d Decision) {
	if d.NoPodNetwork != "" {
		found.add(networkpb.ReasonPodNetworkFailed, "The host has no CNI configuration, and the built-in pod network is not installed: %s", d.NoPodNetwork)
	}
	if d.Unexpected {
		found.add(networkpb.ReasonClusterNetworkFailed, "Pods cannot reach the cluster: %s", d.NoClusterNetwork)
	}
	for _, chain := range host.GetDroppingChains() {
		if d.BuiltIn && !chain.GetManaged() {
			found.add(networkpb.ReasonForwardingBlocked, "Forwarding is restricted: %s", networkpb.ForwardingRemedy(chain.GetName()))
		}
	}
}

// addUnmetSettings adds a warning for a missing cluster DNS Service, and for each setting or IP family that the host does not support.
func (s *Settings) addUnmetSettings(found warnings, host *networkpb.InspectResponse, cluster *networkpb.Cluster, externalCNI bool) {
	if len(cluster.GetDnsServers()) == 0 {
		found.add(networkpb.ReasonNoClusterDNS, "The cluster has no DNS Service, so pods use the host's nameservers and cannot resolve Services: %s", services.NoDNSRemedy)
	}
	if !host.GetIpv6() && slices.ContainsFunc(cluster.GetServiceCidrs(), utilnet.IsIPv6CIDRString) {
		found.add(networkpb.ReasonClusterNetworkFailed, "Pods cannot reach IPv6 Services, because %s", noIPv6)
	}
	if s.DirectEndpoints && externalCNI {
		found.add(networkpb.ReasonClusterNetworkFailed,
			"Pods reach some endpoints only through their Service: --direct-endpoints needs the built-in pod network")
	}
	if s.HostNodePorts && externalCNI {
		found.add(networkpb.ReasonClusterNetworkFailed, "The host serves no NodePorts: --host-node-ports needs the built-in pod network")
	}
	if s.HostInbound && (externalCNI || !host.GetAcceptsHostInbound()) {
		found.add(networkpb.ReasonClusterNetworkFailed, "The cluster cannot reach pods with hostNetwork: %s", hostInboundRemedy)
	}
}

func (c *Controller) turnOff(ctx context.Context) {
	c.listeners.sync(ctx, nil)
	c.tunnels.closeTunnels()
	c.dns.clearServers()
}
