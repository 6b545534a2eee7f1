// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netpolicy"
	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
	"github.com/tombolo-dev/tombolo/internal/util/typedwatch"
)

// gateTimeout bounds a container's wait for the policies of its pod.
const gateTimeout = 10 * time.Second

// gate states which pods may start containers. It is replaced, never modified.
type gate struct {
	// covered maps each IP to the pod whose NetworkPolicies are in effect for it. If open is set, all pods may start regardless.
	covered map[netip.Addr]types.UID
	open    bool
	// failure is why the policies cannot be enforced, or "".
	failure string
	// replaced is closed when a newer gate supersedes this one, which wakes the waiting pods.
	replaced chan struct{}
}

// policyGate holds back a pod's containers until its NetworkPolicies are in effect.
type policyGate struct {
	enforced bool
	signal   *changeSignal
	clock    clock.Clock

	gate atomic.Pointer[gate]
	// unfiltered is set if the host was sent NetworkPolicy rules but cannot enforce them. Only the goroutine of Controller.Run uses it.
	unfiltered bool
}

func newPolicyGate(o *Options, signal *changeSignal) *policyGate {
	p := &policyGate{enforced: o.NetworkPolicy, signal: signal, clock: o.Clock}
	p.setGate(gate{})
	return p
}

func (p *policyGate) setGate(g gate) {
	g.replaced = make(chan struct{})
	if previous := p.gate.Swap(&g); previous != nil {
		close(previous.replaced)
	}
}

// openGate lets the containers of the pods that the rules cover start, or fails their start if the host cannot enforce NetworkPolicy. The
// host must already have accepted the rules.
func (p *policyGate) openGate(rules *policyBuilder) {
	switch {
	case !rules.enforced:
		p.setGate(gate{open: true})
	case p.unfiltered:
		p.setGate(gate{failure: "the host cannot enforce NetworkPolicy, because it lacks the built-in pod network"})
	default:
		p.setGate(gate{covered: rules.localPods})
	}
}

// AwaitPolicies returns nil once the NetworkPolicies are in effect for a pod's addresses, or if the node enforces none.
func (p *policyGate) AwaitPolicies(ctx context.Context, uid types.UID, ips []string) error {
	addresses, err := networkpb.Parse(ips, netip.ParseAddr)
	if !p.enforced || err != nil {
		return err
	}
	timer := p.clock.NewTimer(gateTimeout)
	defer timer.Stop()
	for first := true; ; first = false {
		g := p.gate.Load()
		if g.failure != "" {
			return fmt.Errorf("%s: %w", g.failure, errdefs.ErrFailedPrecondition)
		}
		if g.open || !slices.ContainsFunc(addresses, func(addr netip.Addr) bool { return g.covered[addr] != uid }) {
			return nil
		}
		if first {
			p.signal.notify()
		}
		select {
		case <-g.replaced:
		case <-timer.C():
			return fmt.Errorf("the pod's NetworkPolicies are not in effect yet: %w", errdefs.ErrUnavailable)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// policyBuilder compiles the NetworkPolicies for the dialer and for the host.
type policyBuilder struct {
	// enforced is Decision.NetworkPolicy. snapshots is set with offline operation, whose checkpoint needs localPods even without policies.
	enforced, snapshots bool
	nodeName            string
	runningPods         func() map[netip.Addr]*v1.Pod
	setPolicies         func(*netpolicy.Evaluator)

	// filter is the host's packet filter as last compiled, or nil if the node enforces no policies. localPods maps the
	// local pods' IPs to UIDs.
	filter    *networkpb.Filter
	localPods map[netip.Addr]types.UID
	// overLimit holds the namespaces whose NetworkPolicies exceed the size limits, so that the filter omits some of their rules.
	overLimit []string
}

// setEnforced turns the enforcement on or off, as the host's pod network requires.
func (b *policyBuilder) setEnforced(enforced bool) {
	b.enforced = enforced
	if !enforced {
		b.filter, b.overLimit = nil, nil
		b.setPolicies(nil)
	}
}

// rebuildPolicies gives the dialer the current policies, and computes the host's filter.
func (b *policyBuilder) rebuildPolicies(cluster *clusterWatch, table *services.Table, ownCIDRs []netip.Prefix) {
	if !b.enforced {
		if b.snapshots {
			_, b.localPods = indexPods(podindex.New(), b.runningPods(), b.nodeName, nil)
		}
		return
	}
	var policies *netpolicy.Evaluator
	policies, b.localPods = b.evaluator(cluster, ownCIDRs)
	b.setPolicies(policies)
	site := networkpb.SiteCIDRs(table.Cluster.GetSitePeers())
	dnsEndpoints := slices.Concat(table.DNSEndpoints, table.DNSAliases())
	b.filter, b.overLimit = policies.Filter(slices.Collect(maps.Keys(b.localPods)), site, dnsAddresses(table), dnsEndpoints)
}

// evaluator returns the current policies, and the UIDs of the pods on this node that they cover.
func (b *policyBuilder) evaluator(cluster *clusterWatch, ownCIDRs []netip.Prefix) (*netpolicy.Evaluator, map[netip.Addr]types.UID) {
	pods, local := indexPods(cluster.pods(), b.runningPods(), b.nodeName, ownCIDRs)
	policies := typedwatch.Cached[*networkingv1.NetworkPolicy](cluster.policies.policies)
	return netpolicy.New(policies, typedwatch.Cached[*v1.Namespace](cluster.policies.namespaces), pods), local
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
