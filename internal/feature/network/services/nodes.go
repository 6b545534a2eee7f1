// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package services

import (
	"maps"
	"math"
	"net/netip"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// kubeletAddresses returns where a Node serves the kubelet API inside the cluster: at an ordinary Node's InternalIPs, and at all addresses
// of a Tombolo node, because their type depends on the kind of cluster.
func (b *builder) kubeletAddresses(node *v1.Node) (addresses []netip.AddrPort) {
	port := node.Status.DaemonEndpoints.KubeletEndpoint.Port
	if port <= 0 || port > math.MaxUint16 { // the API server does not validate it
		return nil
	}
	for _, address := range node.Status.Addresses {
		addr, valid := parseAddress(address.Address)
		inCluster := address.Type == v1.NodeInternalIP || IsTombolo(node)
		if valid && inCluster && b.mayCapture(addr) {
			addresses = append(addresses, addrPort(addr, port))
		}
	}
	return addresses
}

// isNodeKubelet reports whether a destination is the kubelet API at a Node's address.
func (t *Table) isNodeKubelet(d Destination) bool {
	return d.Protocol == networkpb.Protocol_PROTOCOL_TCP && t.nodeKubelets[d.Address]
}

// tomboloAddresses returns the sorted addresses of the Tombolo nodes. It omits those that an ordinary Node has too, as it does if it runs a
// node pod with hostNetwork, because a host's link may depend on the route to that machine.
func tomboloAddresses(nodes []*v1.Node) []netip.Addr {
	tombolo, ordinary := sets.New[netip.Addr](), sets.New[netip.Addr]()
	for _, node := range nodes {
		for _, address := range node.Status.Addresses {
			switch addr, valid := parseAddress(address.Address); {
			case !valid:
			case IsTombolo(node):
				tombolo.Insert(addr)
			default:
				ordinary.Insert(addr)
			}
		}
	}
	return slices.SortedFunc(maps.Keys(tombolo.Difference(ordinary)), netip.Addr.Compare)
}

// nodePodAddresses returns the addresses of the Tombolo nodes that run in pods. Any other node process shares its address with the rest
// of its machine, where a host may use a registry, a proxy or the VPN server that carries its link.
func (b *builder) nodePodAddresses() []netip.Addr {
	return slices.DeleteFunc(slices.Clone(b.tombolo), func(addr netip.Addr) bool { return b.CapturedPods.At(addr) == nil })
}
