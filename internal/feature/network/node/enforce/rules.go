// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package enforce

import (
	"maps"
	"net/netip"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/clusterwatch"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netconfig"
	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netpolicy"
	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// Rules compiles the NetworkPolicies for the dialer and for the host.
type Rules struct {
	*netconfig.Env
	Cluster     *clusterwatch.Watch
	RunningPods func() map[netip.Addr]*v1.Pod
	// SetPolicies gives the dialer new policies.
	SetPolicies func(*netpolicy.Evaluator)

	// Enforced is the last argument of SetEnforced.
	Enforced bool
	// Filter is the host's packet filter as last compiled, or nil if the node enforces no policies. Owners maps the
	// local pods' IPs to UIDs.
	Filter *networkpb.Filter
	Owners map[netip.Addr]types.UID
	// OverLimit holds the namespaces whose NetworkPolicies exceed the size limits, so that the filter omits some of their rules.
	OverLimit []string
}

// SetEnforced turns the enforcement on or off, as the host's pod network requires.
func (b *Rules) SetEnforced(enforced bool) {
	b.Enforced = enforced
	if !enforced {
		b.Filter, b.OverLimit = nil, nil
		b.SetPolicies(nil)
	}
}

// Rebuild gives the dialer the current policies, and computes the host's filter.
func (b *Rules) Rebuild(table *services.Table, ownCIDRs []netip.Prefix) {
	if !b.Enforced {
		if b.SnapshotChanged != nil { // the offline checkpoint needs the pods even without policies
			_, b.Owners = indexPods(podindex.New(), b.RunningPods(), b.NodeName, nil)
		}
		return
	}
	var policies *netpolicy.Evaluator
	policies, b.Owners = b.evaluator(ownCIDRs)
	b.SetPolicies(policies)
	site := networkpb.SiteCIDRs(table.Cluster.GetSitePeers())
	dnsEndpoints := slices.Concat(table.DNSEndpoints, table.DNSAliases())
	b.Filter, b.OverLimit = policies.Filter(slices.Collect(maps.Keys(b.Owners)), site, table.DNSAddresses(), dnsEndpoints)
}

// Refresh gives the dialer the current policies, and leaves the host's filter as it is.
func (b *Rules) Refresh(ownCIDRs []netip.Prefix) {
	policies, _ := b.evaluator(ownCIDRs)
	b.SetPolicies(policies)
}

// evaluator returns the current policies, and the UIDs of the pods on this node that they cover.
func (b *Rules) evaluator(ownCIDRs []netip.Prefix) (*netpolicy.Evaluator, map[netip.Addr]types.UID) {
	pods, local := indexPods(b.Cluster.Pods(), b.RunningPods(), b.NodeName, ownCIDRs)
	policies, namespaces := b.Cluster.Policies()
	return netpolicy.New(policies, namespaces, pods), local
}

// indexPods returns the pod index for NetworkPolicy evaluation, and the UIDs of this node's pods by IP. running holds this node's
// sandboxes, whose IPs are known before the pod status is written and override it. Just after a restart, only the statuses are known.
func indexPods(
	all *podindex.Index, running map[netip.Addr]*v1.Pod, node string, ownCIDRs []netip.Prefix,
) (*podindex.Index, map[netip.Addr]types.UID) {
	pods := all.Clone()
	for _, pod := range all.In(ownCIDRs...) {
		if pod.Node() != node {
			pods.Remove(pod)
		}
	}
	for addr, pod := range running {
		record := podindex.NewPod(pod, addr)
		// The informer's copy of the pod takes precedence, because only its changes trigger a recompilation of the policies.
		if cached := all.Of(node, pod.UID); len(cached) > 0 {
			*record = *cached[0]
			record.Address = addr
		}
		pods.Remove(pods.In(netip.PrefixFrom(addr, addr.BitLen()))...)
		pods.Add(record)
	}
	local := map[netip.Addr]types.UID{}
	for _, pod := range pods.OnNode(node) {
		if pods.At(pod.Address) == pod {
			local[pod.Address] = pod.UID()
		}
	}
	return pods, local
}
