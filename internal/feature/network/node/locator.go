// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// machine is an ordinary node.
type machine struct {
	name     string
	address  netip.Addr
	podCIDRs []netip.Prefix
}

// podLocator finds the ordinary node of a pod. It is immutable.
type podLocator struct {
	pods func() *podindex.Index
	// machines holds the ordinary nodes by name.
	machines map[string]machine
}

// newPodLocator prefers the Nodes' addresses in the IP family of own, which is the address of this process.
func newPodLocator(pods func() *podindex.Index, nodes []*v1.Node, own netip.Addr) *podLocator {
	l := &podLocator{pods: pods, machines: map[string]machine{}}
	for _, node := range nodes {
		if addr := internalIP(node, own.Is4()); addr.IsValid() && !services.IsTombolo(node) {
			cidrs, _ := networkpb.Parse(node.Spec.PodCIDRs, netip.ParsePrefix) // the API server validates them
			l.machines[node.Name] = machine{name: node.Name, address: addr, podCIDRs: cidrs}
		}
	}
	return l
}

func internalIP(node *v1.Node, preferIPv4 bool) (other netip.Addr) {
	for _, address := range node.Status.Addresses {
		switch addr, _ := netip.ParseAddr(address.Address); {
		case address.Type != v1.NodeInternalIP || !services.Dialable(addr):
		case addr.Is4() == preferIPv4:
			return addr
		case !other.IsValid():
			other = addr
		}
	}
	return other
}

// locate returns the ordinary node of the pod with an address. If several pods report it, a Node's pod CIDR decides, and otherwise the
// newest pod. The pods on hosts do not count.
func (l *podLocator) locate(addr netip.Addr) (newest machine, found bool) {
	for _, pod := range l.pods().In(netip.PrefixFrom(addr, addr.BitLen())) {
		switch m, ordinary := l.machines[pod.Node()]; {
		case networkpb.Contains(m.podCIDRs, addr):
			return m, true
		case ordinary && !found:
			newest, found = m, true
		}
	}
	return newest, found
}
