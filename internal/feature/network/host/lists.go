// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/feature/network/host/dnsproxy"
	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// lists holds Cluster.endpoint_addresses and Cluster.service_names. They grow with the cluster, so a plan does not copy them.
type lists struct {
	endpoints sets.Set[netip.Addr]
	// services is nil while it is unknown. DNS zones share it, so it is replaced, never modified.
	services      map[string]bool
	serviceLabels dnsproxy.ServiceLabels
	// obstacles counts the endpoints by what keeps host from capturing them. It is nil until setHost has counted them.
	host      surroundings
	obstacles map[obstacle]int
	// touched holds the endpoints whose capture may have changed since the data plane applied the lists. If stale is set, all may have.
	touched []netip.Prefix
	stale   bool
	// known is false until the lists are set. file schedules saveLists.
	known bool
	file  lateFile
	// endpointsChanged is set if the file, which was written at savedAt, lacks a change of endpoints.
	endpointsChanged bool
	savedAt          time.Time
}

func newLists() *lists { return &lists{endpoints: sets.New[netip.Addr]()} }

// set replaces the lists with those of a full state. It changes nothing if it fails.
func (l *lists) set(cluster *networkpb.Cluster) error {
	all, err := networkpb.Parse(cluster.GetEndpointAddresses(), netip.ParseAddr)
	if err != nil {
		return err
	}
	l.changeEndpoints(all, l.endpoints.Difference(sets.New(all...)).UnsortedList())
	if l.known && sets.KeySet(l.services).Equal(sets.New(cluster.GetServiceNames()...)) {
		return nil
	}
	l.services, l.known, l.file.outdated = nil, true, true
	l.serviceLabels = dnsproxy.ServiceLabels{}
	l.changeServices(cluster.GetServiceNames(), nil)
	return nil
}

// change changes nothing if it fails.
func (l *lists) change(added, removed *networkpb.Cluster) error {
	gained, gainedErr := networkpb.Parse(added.GetEndpointAddresses(), netip.ParseAddr)
	lost, lostErr := networkpb.Parse(removed.GetEndpointAddresses(), netip.ParseAddr)
	if err := errors.Join(gainedErr, lostErr); err != nil {
		return err
	}
	l.changeEndpoints(gained, lost)
	l.changeServices(added.GetServiceNames(), removed.GetServiceNames())
	return nil
}

func (l *lists) changeEndpoints(added, removed []netip.Addr) {
	for _, addr := range removed {
		if l.endpoints.Has(addr) {
			l.endpoints.Delete(addr)
			l.count(addr, -1)
		}
	}
	for _, addr := range added {
		if !l.endpoints.Has(addr) {
			l.endpoints.Insert(addr)
			l.count(addr, 1)
		}
	}
}

func (l *lists) changeServices(added, removed []string) {
	if len(added)+len(removed) == 0 {
		return
	}
	l.file.outdated = true
	if l.services = maps.Clone(l.services); l.services == nil {
		l.services = map[string]bool{}
	}
	for _, name := range removed {
		delete(l.services, name)
	}
	for _, name := range added {
		l.services[name] = true
	}
	l.serviceLabels = dnsproxy.LabelsOf(l.services)
}

func (l *lists) count(addr netip.Addr, n int) {
	l.endpointsChanged = true
	if l.obstacles == nil {
		return
	}
	o := l.host.obstacleTo(router.Single(addr))
	if l.obstacles[o] += n; o == (obstacle{}) {
		l.touched = append(l.touched, router.Single(addr))
	}
}

// setHost checks all endpoints again if the host's networks or its policy have changed.
func (l *lists) setHost(host surroundings) {
	if l.obstacles != nil && slices.Equal(l.host.subnets, host.subnets) && slices.Equal(l.host.podCIDRs, host.podCIDRs) &&
		slices.Equal(l.host.allowed, host.allowed) {
		return
	}
	l.host, l.obstacles, l.touched, l.stale = host, map[obstacle]int{}, nil, true
	for addr := range l.endpoints {
		l.obstacles[host.obstacleTo(router.Single(addr))]++
	}
}

// captures reports whether the plan captures a single address as such.
func (p *plan) captures(single netip.Prefix) bool {
	_, listed := slices.BinarySearchFunc(p.capture.Prefixes, single, netip.Prefix.Compare)
	return listed || p.lists.endpoints.Has(single.Addr()) && p.lists.host.obstacleTo(single) == obstacle{}
}

// allPrefixes returns the plan's prefixes and its captured endpoints, in order.
func (p *plan) allPrefixes() []netip.Prefix {
	all := slices.Clone(p.capture.Prefixes)
	for addr := range p.lists.endpoints {
		if single := router.Single(addr); p.captures(single) {
			all = append(all, single)
		}
	}
	slices.SortFunc(all, netip.Prefix.Compare)
	return slices.Compact(all)
}

// changedAddresses returns the single addresses to add to the capture of the previous plan, whose prefixes were old, and those to remove.
// ok is false if that is not enough.
func (p *plan) changedAddresses(old []netip.Prefix) (added, removed []netip.Prefix, ok bool) {
	if p.lists.stale {
		return nil, nil, false
	}
	touched := sets.New(p.lists.touched...)
	if !slices.Equal(old, p.capture.Prefixes) {
		touched = touched.Union(sets.New(old...).SymmetricDifference(sets.New(p.capture.Prefixes...)))
	}
	for prefix := range touched {
		ofPeer := func(peer router.Peer) bool { return networkpb.Covers(peer.PodCIDRs, prefix) }
		switch {
		case !prefix.IsSingleIP() || slices.ContainsFunc(p.site.Peers, ofPeer):
			return nil, nil, false
		case p.captures(prefix):
			added = append(added, prefix)
		default:
			removed = append(removed, prefix)
		}
	}
	return added, removed, true
}
