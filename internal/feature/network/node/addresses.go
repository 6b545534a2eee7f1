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
	"sync"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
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

// scopeTracker publishes the addressScope, and checks the addresses that the host reports against it.
type scopeTracker struct {
	settings    *Settings
	nodeName    string
	pods        func() []*v1.Pod
	podsVersion func() uint64
	clock       clock.Clock
	// recheck repeats the checks of all addresses.
	recheck func()

	// rejectedBy is the last scope that rejected an address, and scoped is closed once a scope is known.
	scope, rejectedBy atomic.Pointer[addressScope]
	scoped            chan struct{}
	markScoped        func()
	// refreshedVersion is the version of the pods at the last refresh. It belongs to Controller.Run.
	refreshedVersion uint64
}

func newScopeTracker(o *Options) *scopeTracker {
	t := &scopeTracker{
		settings:    &o.Settings,
		nodeName:    o.NodeName,
		pods:        o.Pods,
		podsVersion: o.PodsVersion,
		clock:       o.Clock,
		recheck:     o.HostIPsChanged,
		scoped:      make(chan struct{}),
	}
	t.markScoped = sync.OnceFunc(func() { close(t.scoped) })
	t.scope.Store(&addressScope{})
	return t
}

func (t *scopeTracker) known() bool { return t.scope.Load().known }

// CheckPodIP returns why the node rejects an IP that the host reports for a pod's sandbox, or nil. The error is Unavailable while the
// node cannot decide; Options.HostIPsChanged is called when it can. It is safe for concurrent use and does not block.
func (t *scopeTracker) CheckPodIP(uid types.UID, addr netip.Addr) error {
	scope := t.scope.Load()
	err := scope.checkPodIP(t.settings, addr, func() bool {
		return slices.ContainsFunc(t.pods(), func(pod *v1.Pod) bool {
			return pod.UID == uid && slices.Contains(services.StatusAddresses(pod), addr)
		})
	})
	if err != nil {
		t.rejectedBy.Store(scope)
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

// filterHostIPs returns those of the detected IPs that the host may have. Another Node's address is no reason for a rejection, because
// a host may share its machine with a kubelet or a node process.
func (t *scopeTracker) filterHostIPs(detected []string) []string {
	scope := t.scope.Load()
	return slices.DeleteFunc(slices.Clone(detected), func(text string) bool {
		addr, err := netip.ParseAddr(text)
		if err == nil && t.settings.allows(addr) && !networkpb.Contains(scope.peers, addr) && (scope.known || !t.settings.reserves(addr)) {
			return false
		}
		t.rejectedBy.Store(scope)
		return true
	})
}

// setPodNetwork records the outcome of a reconciliation. claimErr is why the node has no current claim, if it needs one.
func (t *scopeTracker) setPodNetwork(network hostNetwork, host *networkpb.InspectResponse, builtIn bool, claimErr error) {
	unmanaged := len(network.ownCIDRs) == 0 && (claimErr == nil || isDenied(claimErr)) // the host can provoke the other errors
	installed, _ := networkpb.Parse(host.GetPodCidrs()[:min(len(host.GetPodCidrs()), 2)], netip.ParsePrefix)
	t.changeScope(func(s *addressScope) {
		s.known, s.builtIn, s.hostAssigns, s.own, s.installed = !network.claimPending, builtIn, unmanaged, network.ownCIDRs, installed
	})
}

// setUnmanaged leaves the choice of addresses to a host whose pod network the node cannot inspect.
func (t *scopeTracker) setUnmanaged() {
	t.changeScope(func(s *addressScope) { *s = addressScope{known: true, hostAssigns: true} })
}

// changeScope publishes a scope, and repeats the checks that an earlier one failed. Only Run's goroutine calls it.
func (t *scopeTracker) changeScope(edit func(*addressScope)) {
	previous := t.scope.Load()
	next := *previous
	edit(&next)
	next.retained = next.retain(t.pods)
	if !reflect.DeepEqual(previous, &next) {
		t.scope.Store(&next)
	}
	if next.known {
		t.markScoped()
	}
	t.recheckRejected()
}

// refresh recomputes the scope if the pods have changed. Only Run's goroutine calls it.
func (t *scopeTracker) refresh() {
	if version := t.podsVersion(); version != t.refreshedVersion {
		t.refreshedVersion = version
		t.changeScope(func(*addressScope) {})
		return
	}
	t.recheckRejected() // a concurrent check can record its rejection after changeScope has returned
}

// recheckRejected repeats the checks if a scope other than the current one has rejected an address.
func (t *scopeTracker) recheckRejected() {
	if stale := t.rejectedBy.Load(); stale != nil && stale != t.scope.Load() && t.rejectedBy.CompareAndSwap(stale, nil) {
		t.recheck()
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
func (t *scopeTracker) setOtherNodes(peers []netip.Prefix, nodes []*v1.Node) {
	var machines []netip.Prefix
	for _, node := range nodes {
		if node.Name != t.nodeName && !services.IsTombolo(node) {
			cidrs, _ := networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
			machines = append(machines, cidrs...)
		}
	}
	slices.SortFunc(machines, netip.Prefix.Compare)
	t.changeScope(func(s *addressScope) { s.peers, s.machines = peers, machines })
}

// await waits until the scope is known, or for scopeTimeout. It fails only if ctx ends.
func (t *scopeTracker) await(ctx context.Context) error {
	timer := t.clock.NewTimer(scopeTimeout)
	defer timer.Stop()
	select {
	case <-t.scoped:
	case <-timer.C():
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}
