// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/network/node/netpolicy"
	"github.com/tombolo-dev/tombolo/internal/feature/network/objectcache"
	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// gateTimeout bounds a container's wait for the policies of its pod.
const gateTimeout = 10 * time.Second

// gate states which pods may start containers. It is replaced, never modified.
type gate struct {
	// covered holds the pod whose policies are in effect at each address. open is set if there is nothing to wait for.
	covered map[netip.Addr]types.UID
	open    bool
	// err is why the policies cannot be enforced.
	err error
	// replaced is closed when there is a newer gate.
	replaced chan struct{}
}

func (c *Controller) setGate(g gate) {
	g.replaced = make(chan struct{})
	if previous := c.gate.Swap(&g); previous != nil {
		close(previous.replaced)
	}
}

// openGate lets the pods of the last rebuild start, once the host has that state.
func (c *Controller) openGate() {
	if c.unfiltered {
		c.setGate(gate{err: fmt.Errorf("the host cannot enforce NetworkPolicy: upgrade tombolo host: %w", errdefs.ErrFailedPrecondition)})
	} else {
		c.setGate(gate{covered: c.localPods})
	}
}

// AwaitPolicies returns nil once the NetworkPolicies are in effect for a pod's addresses, or if the node enforces none.
func (c *Controller) AwaitPolicies(ctx context.Context, uid types.UID, ips []string) error {
	addresses, err := networkpb.Parse(ips, netip.ParseAddr)
	if !c.opts.NetworkPolicy || err != nil {
		return err
	}
	timer := c.opts.Clock.NewTimer(gateTimeout)
	defer timer.Stop()
	for first := true; ; first = false {
		g := c.gate.Load()
		if g.open || g.err != nil || !slices.ContainsFunc(addresses, func(addr netip.Addr) bool { return g.covered[addr] != uid }) {
			return g.err
		}
		if first {
			c.notify()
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

// rebuildPolicies gives the dialer the current policies, and returns the host's filter. It returns nil if the node enforces none.
func (c *Controller) rebuildPolicies(table *services.Table) *networkpb.Filter {
	if !c.opts.NetworkPolicy {
		if c.opts.SnapshotChanged != nil {
			_, c.localPods = indexPods(nil, c.opts.LocalPods(), c.opts.NodeName, nil)
		}
		return nil
	}
	var pods map[netip.Addr]*v1.Pod
	pods, c.localPods = indexPods(objectcache.List[*v1.Pod](c.watcher.pods), c.opts.LocalPods(), c.opts.NodeName, c.ownCIDRs)
	policies := netpolicy.New(objectcache.List[*networkingv1.NetworkPolicy](c.watcher.policies), objectcache.List[*v1.Namespace](c.watcher.namespaces), pods)
	c.dialer.SetPolicies(policies)
	site := networkpb.SiteCIDRs(table.Cluster.GetSitePeers())
	return policies.Filter(slices.Collect(maps.Keys(c.localPods)), site, table.Cluster.GetDnsServers(), table.DNSEndpoints)
}

// indexPods returns the pods by address, and the UIDs of those on this node. Of several pods that report one address, the newest
// has it. running holds this node's sandboxes, which are known before their status is written and override it. Just after a restart,
// only the statuses are known.
func indexPods(all []*v1.Pod, running map[netip.Addr]*v1.Pod, node string, ownCIDRs []netip.Prefix) (pods map[netip.Addr]*v1.Pod, local map[netip.Addr]types.UID) {
	pods, local = make(map[netip.Addr]*v1.Pod, len(all)), map[netip.Addr]types.UID{}
	own := map[types.UID]*v1.Pod{}
	for _, pod := range all {
		if pod.Spec.NodeName == node {
			own[pod.UID] = pod
		}
		for _, addr := range services.PodAddresses(pod) {
			if pod.Spec.NodeName != node && networkpb.Contains(ownCIDRs, addr) {
				continue
			}
			if other := pods[addr]; other == nil || other.CreationTimestamp.Before(&pod.CreationTimestamp) {
				pods[addr] = pod
			}
		}
	}
	for addr, pod := range running {
		if pods[addr] = pod; own[pod.UID] != nil {
			pods[addr] = own[pod.UID] // only a change of this copy causes a rebuild
		}
	}
	for addr, pod := range pods {
		if pod.Spec.NodeName == node {
			local[addr] = pod.UID
		}
	}
	return pods, local
}
