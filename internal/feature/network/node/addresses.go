// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
)

// scopeTimeout bounds a container's wait for the node's pod CIDRs, without which its pod's status would have no IP.
const scopeTimeout = 3 * time.Second

var errScopeUnknown = fmt.Errorf("the node does not know its pod CIDRs yet: %w", errdefs.ErrUnavailable)

// addressScope states which addresses the host may report. A published scope is replaced, never modified.
type addressScope struct {
	// known is false until the node has learned which pod network the host has, and has its pod CIDRs.
	known bool
	// hostAssigns is set if the node has no say in the pod CIDRs: the host has its own CNI, or the node may not claim any.
	hostAssigns, builtIn bool
	// own are the node's pod CIDRs, and installed those that the host reports. They differ until the last pod has left the old ones.
	own, installed []netip.Prefix
	// retained are the parts of installed, outside own, in which the API has shown a pod of this node.
	retained []netip.Prefix
	// peers are the pod CIDRs of other Tombolo nodes, and machines those of ordinary nodes. Both need the watch on Nodes.
	peers, machines []netip.Prefix
}

// CheckPodIP returns why the node rejects an IP that the host reports for a pod's sandbox, or nil. The error is Unavailable while the
// node cannot decide; Options.HostIPsChanged is called when it can. It is safe for concurrent use and does not block.
func (c *Controller) CheckPodIP(uid types.UID, addr netip.Addr) error {
	scope := c.scope.Load()
	err := scope.checkPodIP(&c.opts.Settings, addr, func() bool {
		return slices.ContainsFunc(c.opts.Pods(), func(pod *v1.Pod) bool {
			return pod.UID == uid && slices.Contains(services.StatusAddresses(pod), addr)
		})
	})
	if err != nil {
		c.rejectedBy.Store(scope)
	}
	return err
}

// checkPodIP calls published to learn whether the pod's status in the API already has the address. Such a pod keeps its network
// across a restart of the node and a change of its settings.
func (s *addressScope) checkPodIP(settings *Settings, addr netip.Addr, published func() bool) error {
	switch {
	case networkpb.Contains(s.own, addr):
		return nil
	case !services.Dialable(addr):
		return errors.New("it is not a routable unicast address: check the host's CNI configuration")
	case networkpb.Contains(s.peers, addr) || networkpb.Contains(s.machines, addr):
		return errors.New("it is in the pod CIDR of another node: give the host a pod CIDR of its own, and recreate the pod")
	case !s.known:
		if published() {
			return nil
		}
		return errScopeUnknown
	case !settings.allows(addr):
		return errors.New("it is outside the node's pod CIDRs and --allowed-host-cidrs: add its CIDR to that flag, or recreate the pod")
	case s.hostAssigns:
		if !s.builtIn && settings.reserves(addr) && !published() {
			return errors.New("it is in --pod-network-pool, but the host has its own CNI: change the CIDR of one of them, and recreate the pod")
		}
		return nil
	case networkpb.Contains(s.retained, addr), networkpb.Contains(s.installed, addr) && published():
		return nil
	default:
		return fmt.Errorf("it is outside the node's pod CIDRs %v: drain the node, so that the host installs them", s.own)
	}
}

// allows reports whether the cluster owner lets the host choose an address.
func (s *Settings) allows(addr netip.Addr) bool {
	return len(s.AllowedHostCIDRs) == 0 || networkpb.Contains(s.AllowedHostCIDRs, addr)
}

// reserves reports whether other nodes may claim an address.
func (s *Settings) reserves(addr netip.Addr) bool {
	return networkpb.Contains(WholePool(s.Pool), addr) && !networkpb.Contains(s.PodCIDRs, addr)
}

// acceptedHostIPs returns the configured host IPs, or those of the detected ones that the host may have. Another Node's address is no
// reason for a rejection, because a host may share its machine with a kubelet or a node process.
func (c *Controller) acceptedHostIPs() []string {
	if c.opts.HostIPsConfigured {
		return c.opts.HostIPs()
	}
	scope := c.scope.Load()
	return slices.DeleteFunc(slices.Clone(c.opts.HostIPs()), func(text string) bool {
		addr, err := netip.ParseAddr(text)
		if err == nil && c.opts.allows(addr) && !networkpb.Contains(scope.peers, addr) && (scope.known || !c.opts.reserves(addr)) {
			return false
		}
		c.rejectedBy.Store(scope)
		return true
	})
}

func (c *Controller) addRejectedHostIPs(found warnings) {
	accepted := c.acceptedHostIPs()
	for _, ip := range c.opts.HostIPs() {
		if c.scope.Load().known && !c.ReplacesHostIPs() && !slices.Contains(accepted, ip) {
			found.add(ReasonInvalidHostIP, "The host's IP %s is outside --allowed-host-cidrs or in the pod CIDR of another node, so pods do not get it: "+
				"correct the host's address or that flag, or set --host-ip", ip)
		}
	}
}

// ReasonInvalidHostIP is the reason of the event on a Node whose host reports an address that it may not have.
const ReasonInvalidHostIP = "InvalidHostIP"

// setPodNetwork records the outcome of a reconciliation. claimErr is why the node has no current claim, if it needs one.
func (c *Controller) setPodNetwork(host *networkpb.InspectResponse, builtIn bool, claimErr error) {
	unmanaged := len(c.ownCIDRs) == 0 && (claimErr == nil || isDenied(claimErr)) // the host can provoke the other errors
	installed, _ := networkpb.Parse(host.GetPodCidrs()[:min(len(host.GetPodCidrs()), 2)], netip.ParsePrefix)
	c.changeScope(func(s *addressScope) {
		s.known, s.builtIn, s.hostAssigns, s.own, s.installed = !c.claimPending, builtIn, unmanaged, c.ownCIDRs, installed
	})
}

// changeScope publishes a scope, and repeats the checks that an earlier one failed. Only Run's goroutine calls it.
func (c *Controller) changeScope(edit func(*addressScope)) {
	previous := c.scope.Load()
	next := *previous
	edit(&next)
	next.retained = next.retain(c.opts.Pods)
	if !reflect.DeepEqual(previous, &next) {
		c.scope.Store(&next)
	}
	if next.known {
		c.markScoped()
	}
	if stale := c.rejectedBy.Load(); stale != nil && stale != c.scope.Load() && c.rejectedBy.CompareAndSwap(stale, nil) {
		c.opts.HostIPsChanged()
	}
}

// retain returns the next value of retained. The host's word alone adds nothing, and one pod vouches for at most one block.
func (s *addressScope) retain(pods func() []*v1.Pod) (retained []netip.Prefix) {
	for _, cidr := range s.installed {
		if s.hostAssigns || slices.Contains(s.own, cidr) {
			continue
		}
		for _, part := range s.retained {
			if cidr.Overlaps(part) {
				retained = append(retained, part)
			}
		}
		for _, pod := range pods() {
			for _, addr := range services.PodAddresses(pod) {
				part := netip.PrefixFrom(addr, max(cidr.Bits(), networkpb.BlockLength(cidr))).Masked()
				if s.known && cidr.Contains(addr) && !slices.ContainsFunc(s.own, part.Overlaps) && !networkpb.Contains(retained, addr) {
					retained = append(retained, part)
				}
			}
		}
	}
	slices.SortFunc(retained, netip.Prefix.Compare)
	return slices.Compact(retained)
}

// setOtherNodes records the pod CIDRs that other nodes use. A Tombolo node does not use its spec.podCIDRs.
func (c *Controller) setOtherNodes(peers []netip.Prefix, nodes []*v1.Node) {
	var machines []netip.Prefix
	for _, node := range nodes {
		if node.Name != c.opts.NodeName && !services.IsTombolo(node) {
			cidrs, _ := networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
			machines = append(machines, cidrs...)
		}
	}
	slices.SortFunc(machines, netip.Prefix.Compare)
	c.changeScope(func(s *addressScope) { s.peers, s.machines = peers, machines })
}

// AwaitNetwork is AwaitPolicies, after a short wait for the node's pod CIDRs. Containers also start without them.
func (c *Controller) AwaitNetwork(ctx context.Context, uid types.UID, ips []string) error {
	timer := c.opts.Clock.NewTimer(scopeTimeout)
	defer timer.Stop()
	select {
	case <-c.scoped:
	case <-timer.C():
	case <-ctx.Done():
		return ctx.Err()
	}
	return c.AwaitPolicies(ctx, uid, ips)
}
