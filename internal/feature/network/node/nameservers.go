// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/agents"
	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/dnsname"
)

const (
	// ReasonDomainMismatch is the reason of the event on a Node whose --cluster-domain differs from the domain of the node pod.
	ReasonDomainMismatch = "ClusterDomainMismatch"
	// ReasonNameserverUnreachable is the reason of the event on a pod, or for --cluster-dns on the Node, that names an unreachable nameserver.
	ReasonNameserverUnreachable = "NameserverUnreachable"

	// nameserverDelay is the time from a change to the check of the nameservers. A new Node gets its pod of NodeLocal DNSCache meanwhile.
	nameserverDelay = 5 * time.Second
)

// addDomainMismatch adds a warning if the configured cluster domain contradicts the detected one.
func (o *Options) addDomainMismatch(found warnings) {
	if o.ClusterDomain != "" && o.DetectedDomain != "" && dnsname.Normalize(o.ClusterDomain) != o.DetectedDomain {
		found.add(ReasonDomainMismatch, "Pods get the cluster domain %s, but the node pod has %s, so the names of Services may not resolve: "+
			"omit --cluster-domain (chart: cluster.domain=\"\"), and recreate the pods", o.ClusterDomain, o.DetectedDomain)
	}
}

// nameserverCheck is the state of the warnings about unreachable nameservers. Only the goroutine of Controller.Run uses it.
type nameserverCheck struct {
	// due is the time of the next check, or zero.
	due time.Time
	// served holds the addresses at which the host has confirmed its DNS proxy.
	served []string
	// warned holds the pods' events that have been recorded and still apply.
	warned map[v1.ObjectReference]string
}

func (n *nameserverCheck) schedule(now time.Time) {
	if n.due.IsZero() {
		n.due = now.Add(nameserverDelay)
	}
}

// nameserverPaths are the ways in which the pods on a host with the built-in pod network reach nameservers.
type nameserverPaths struct {
	// table is empty while the cluster network is off.
	table      *services.Table
	served     []string
	hostRoutes bool
	network    hostNetwork
	// resolvConf is the content of the host's resolv.conf.
	resolvConf string
}

// problem returns why a pod cannot reach a nameserver, or "". It assumes that the host's default route leads only to public addresses and
// to the host's own nameservers.
func (p *nameserverPaths) problem(addr netip.Addr, hostNetwork bool) string {
	destination := netip.AddrPortFrom(addr, router.DNSPort)
	_, inCluster := p.table.Lookup(services.Destination{Protocol: networkpb.Protocol_PROTOCOL_UDP, Address: destination})
	serviceCIDRs, _ := networkpb.Parse(p.table.Cluster.GetServiceCidrs(), netip.ParsePrefix) // the node has formatted them
	sameFamily := func(cidr netip.Prefix) bool { return cidr.Addr().Is4() == addr.Is4() }
	local := slices.Concat(p.network.ownCIDRs, p.network.subnets, p.network.routes)
	switch {
	case addr.IsLoopback():
		return ""
	case !hostNetwork && !slices.ContainsFunc(p.network.ownCIDRs, sameFamily):
		return "the pod network lacks its IP family"
	case networkpb.Contains(local, addr) || slices.Contains(strings.Fields(p.resolvConf), addr.String()):
		return ""
	case p.table.IsDNSAlias(destination) && !slices.Contains(p.served, addr.String()):
		return "the host does not answer in place of NodeLocal DNSCache there: add the address to allow.network.capturedCIDRs if the host " +
			"has a policy"
	case inCluster && hostNetwork && !p.hostRoutes:
		return "pods with hostNetwork need --host-network-routes (chart: cluster.hostNetworkRoutes)"
	case !inCluster && (addr.IsLinkLocalUnicast() || addr.IsPrivate() || networkpb.Contains(serviceCIDRs, addr)):
		return "neither the cluster network nor the host's networks have it: use a DNS Service's ClusterIP, or the address of a NodeLocal " +
			"DNSCache in kube-system that tolerates the Node's taints"
	}
	return ""
}

// describe returns the message about the first unreachable nameserver, or "".
func (p *nameserverPaths) describe(servers []string, source string, hostNetwork bool) string {
	addresses, _ := networkpb.Parse(servers, netip.ParseAddr) // the flag and the pod are validated
	for _, addr := range addresses {
		if problem := p.problem(addr, hostNetwork); problem != "" {
			return fmt.Sprintf("The nameserver %s in %s appears to be unreachable from this host, because %s", addr, source, problem)
		}
	}
	return ""
}

// ownNameservers returns the nameservers in a pod's dnsConfig, unless the pod never starts.
func ownNameservers(pod *v1.Pod) []string {
	if pod.Spec.DNSConfig == nil || pod.Status.Reason == agents.Reason {
		return nil
	}
	return pod.Spec.DNSConfig.Nameservers
}

// checkNameservers warns of the unreachable nameservers in --cluster-dns and in the pods' dnsConfig, if a check is due. The routes of the
// owner's CNI are unknown, so it skips a host that has one.
func (c *Controller) checkNameservers(ctx context.Context) {
	n := &c.nameservers
	if n.due.IsZero() || c.opts.Clock.Now().Before(n.due) || c.sender.sent == nil || len(c.network.ownCIDRs) == 0 {
		return
	}
	n.due = time.Time{}
	paths := nameserverPaths{
		table: &services.Table{}, served: n.served, hostRoutes: c.dns.hostRoutes.Load(), network: c.network, resolvConf: c.opts.HostResolvConf(),
	}
	if c.sender.sent.GetCluster() != nil {
		paths.table = c.tables.table
	}
	ofNode := warnings{}
	if message := paths.describe(c.opts.ClusterDNS, "--cluster-dns (chart: cluster.dns)", false); message != "" {
		ofNode.add(ReasonNameserverUnreachable, "%s", message)
	}
	c.warnings.nameservers = c.warnings.report(c.warnings.nameservers, ofNode)
	c.publishReport()

	ofPods := map[v1.ObjectReference]string{}
	for _, pod := range c.opts.Pods() {
		if message := paths.describe(ownNameservers(pod), "the pod's dnsConfig", pod.Spec.HostNetwork); message != "" {
			ofPods[referenceTo(pod)] = message
		}
	}
	fresh := maps.Clone(ofPods)
	maps.DeleteFunc(fresh, func(pod v1.ObjectReference, _ string) bool { return n.warned[pod] != "" })
	n.warned = ofPods
	c.running.Go(func() {
		for pod, message := range fresh {
			c.podWarner.createEvent(ctx, pod, ReasonNameserverUnreachable, message)
		}
	})
}
