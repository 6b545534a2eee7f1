// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package services

import (
	"cmp"
	"net/netip"
	"slices"
	"sort"
	"strings"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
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
	b.tombolo = tomboloAddresses(b.Machines)
}

// buildPods computes what the host captures for the pods of other nodes, and for the Nodes' NodePorts and kubelet APIs. previous holds its
// last PodCidrs.
func (b *builder) buildPods(previous []string) *Table {
	table := &Table{Cluster: &networkpb.Cluster{}, nodes: map[netip.Addr]string{}, nodeKubelets: map[netip.AddrPort]bool{}}
	cidrs := map[string][]netip.Prefix{}
	for _, node := range b.Nodes {
		cidrs[node.Name], _ = networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
		for _, address := range node.Status.Addresses {
			if addr, valid := parseAddress(address.Address); valid && address.Type == v1.NodeInternalIP && b.mayCapture(addr) {
				table.nodes[addr] = cmp.Or(table.nodes[addr], ordinaryName(node))
			}
		}
		for _, address := range b.kubeletAddresses(node) {
			table.nodeKubelets[address] = true
		}
	}
	captured := append(b.podPrefixes(cidrs, table.isNode, previous), networkpb.Strings(b.Peers)...)
	slices.Sort(captured)
	table.Cluster.PodCidrs = slices.Compact(captured)
	table.Cluster.NodeAddresses = networkpb.Strings(b.nodePodAddresses())
	return table
}

// ordinaryName returns a Node's name, or "" for a Tombolo node, whose address is not that of its host.
func ordinaryName(node *v1.Node) string {
	if IsTombolo(node) {
		return ""
	}
	return node.Name
}

// podPrefixes returns prefixes that cover the pods of other nodes. It takes a node's whole pod CIDR if one of the node's pods uses it, so
// that a new pod changes nothing on the host, and skips the other pods in that CIDR. Without such CIDRs there is one prefix per pod, so the
// result shares the strings of previous, which is sorted.
func (b *builder) podPrefixes(cidrs map[string][]netip.Prefix, isNode func(netip.Addr) bool, previous []string) []string {
	prefixes := make([]string, 0, len(previous))
	var text []byte
	add := func(prefix netip.Prefix) {
		text = prefix.AppendTo(text[:0])
		index := sort.Search(len(previous), func(i int) bool { return previous[i] >= string(text) })
		if index < len(previous) && previous[index] == string(text) {
			prefixes = append(prefixes, previous[index])
		} else {
			prefixes = append(prefixes, string(text))
		}
	}
	for next := netip.IPv4Unspecified(); next.IsValid(); {
		from := next
		next = netip.Addr{}
		b.CapturedPods.Walk(from, func(pod *podindex.Pod) bool {
			addr := pod.Address
			// The node pod serves the kubelet API at its Node's address, which isNode lacks unless it is an InternalIP.
			unpublished := slices.Contains(b.Own, addr) && !slices.Contains(b.tombolo, addr)
			if pod.Node() == b.Node || !b.mayCapture(addr) || unpublished || isNode(addr) {
				return true
			}
			for _, cidr := range cidrs[pod.Node()] {
				if cidr.Contains(addr) {
					add(cidr)
					next = addressAfter(cidr)
					return false
				}
			}
			add(netip.PrefixFrom(addr, addr.BitLen()))
			return true
		})
	}
	return prefixes
}

// addressAfter returns the first address that sorts after those of a CIDR, or an invalid one if there is none.
func addressAfter(cidr netip.Prefix) netip.Addr {
	octets := cidr.Addr().AsSlice()
	for bit := cidr.Bits(); bit < cidr.Addr().BitLen(); bit++ {
		octets[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(octets)
	if last.Is4() && !last.Next().IsValid() {
		return netip.IPv6Unspecified()
	}
	return last.Next()
}

// allowsPod reports whether addr belongs to a pod of another node that is reachable on any port.
func (t *Table) allowsPod(addr netip.Addr) bool {
	elsewhere := func(pod *podindex.Pod) bool { return pod.Node() != t.node }
	return slices.ContainsFunc(t.pods.In(netip.PrefixFrom(addr, addr.BitLen())), elsewhere) &&
		Dialable(addr) && !t.isNode(addr) && !networkpb.Contains(t.internal, addr)
}

// mayCapture reports whether an address that a node reported leaves the Services and the Tombolo hosts alone.
func (b *builder) mayCapture(addr netip.Addr) bool {
	return !b.virtual.has(addr) && !networkpb.Contains(b.ServiceCIDRs, addr) && !networkpb.Contains(b.Pool, addr)
}
