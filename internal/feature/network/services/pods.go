// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package services

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
)

// PodAddresses returns the addresses that a pod holds. A pod on the host network or in a terminal phase holds none.
func PodAddresses(pod *v1.Pod) []netip.Addr {
	if pod.Spec.HostNetwork || pod.Status.Phase == v1.PodSucceeded || pod.Status.Phase == v1.PodFailed {
		return nil
	}
	return StatusAddresses(pod)
}

// StatusAddresses returns the addresses in a pod's status that an endpoint may have.
func StatusAddresses(pod *v1.Pod) (addresses []netip.Addr) {
	for _, ip := range pod.Status.PodIPs {
		if addr, valid := parseAddress(ip.IP); valid {
			addresses = append(addresses, addr)
		}
	}
	return addresses
}

// Dialable reports whether an endpoint may have an address: a global unicast one that is not a cloud's metadata server.
func Dialable(addr netip.Addr) bool { return dialable(addr) }

// IsTombolo reports whether a Node is a Tombolo node.
func IsTombolo(node *v1.Node) bool {
	return strings.Contains(node.Status.NodeInfo.KubeletVersion, "-tombolo")
}

// indexMachines cannot vouch for the pods of other Tombolo nodes, whose hosts' addresses are not in their Nodes.
func (b *builder) indexMachines() {
	b.ordinary, b.machines = map[string]bool{}, map[netip.Addr]bool{}
	for _, node := range b.Machines {
		for _, address := range node.Status.Addresses {
			if addr, valid := parseAddress(address.Address); valid {
				b.machines[addr], b.ordinary[node.Name] = true, !IsTombolo(node)
			}
		}
	}
}

// buildPods makes the pods of other nodes and the nodes' NodePorts reachable by address. The host captures a node's whole pod CIDR if the
// node's pods use it, so that a new pod changes nothing on the host.
func (b *builder) buildPods() *Table {
	table := &Table{Cluster: &networkpb.Cluster{}, anyPort: map[netip.Addr]bool{}, nodes: map[netip.Addr]bool{}}
	captured := map[netip.Prefix]bool{}
	for _, cidr := range b.Peers {
		captured[cidr] = true
	}
	cidrs := map[string][]netip.Prefix{}
	for _, node := range b.Nodes {
		cidrs[node.Name], _ = networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
		for _, address := range node.Status.Addresses {
			if addr, valid := parseAddress(address.Address); valid && address.Type == v1.NodeInternalIP && b.mayCapture(addr) {
				table.nodes[addr] = true
			}
		}
	}
	for _, pod := range b.Pods {
		for _, addr := range PodAddresses(pod) {
			if pod.Spec.NodeName == b.Node || !b.mayCapture(addr) || slices.Contains(b.Own, addr) || table.nodes[addr] {
				continue
			}
			prefix, own := netip.PrefixFrom(addr, addr.BitLen()), cidrs[pod.Spec.NodeName]
			if index := slices.IndexFunc(own, func(p netip.Prefix) bool { return p.Contains(addr) }); index >= 0 {
				prefix = own[index]
			}
			table.anyPort[addr], captured[prefix] = true, true
		}
	}
	table.Cluster.PodCidrs = networkpb.Strings(slices.SortedFunc(maps.Keys(captured), netip.Prefix.Compare))
	return table
}

// mayCapture reports whether an address that a node reported leaves the Services and the Tombolo hosts alone.
func (b *builder) mayCapture(addr netip.Addr) bool {
	return !b.virtual.has(addr) && !networkpb.Contains(b.ServiceCIDRs, addr) && !networkpb.Contains(b.Pool, addr)
}
