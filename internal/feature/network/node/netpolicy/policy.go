// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package netpolicy

import (
	"cmp"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
	v1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	netutils "k8s.io/utils/net"
	"k8s.io/utils/ptr"

	"github.com/tombolo-dev/tombolo/internal/feature/network/podindex"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

var protocols = map[v1.Protocol]uint32{"": unix.IPPROTO_TCP, v1.ProtocolTCP: unix.IPPROTO_TCP, v1.ProtocolUDP: unix.IPPROTO_UDP, v1.ProtocolSCTP: unix.IPPROTO_SCTP}

// policy is one direction of a NetworkPolicy.
type policy struct {
	namespace string
	pods      labels.Selector
	rules     []rule
}

// rule allows traffic with any of its peers on any of its ports. An empty list matches everything.
type rule struct {
	peers []peer
	ports []networkingv1.NetworkPolicyPort
}

// peer is an ipBlock, or the pods that both selectors match. If namespaces is nil, the pods are in the policy's namespace.
type peer struct {
	block            *block
	namespaces, pods labels.Selector
}

// block is an ipBlock. One that cannot be parsed has an invalid CIDR, and matches nothing.
type block struct {
	cidr   netip.Prefix
	except []netip.Prefix
}

// Policies holds the cluster's parsed NetworkPolicies, and the labels of its namespaces.
type Policies struct {
	// ingress and egress hold the policies by namespace, sorted by name.
	ingress, egress map[string][]policy
	namespaces      map[string]labels.Set
}

// Evaluator applies the policies to one state of the cluster's pods.
type Evaluator struct {
	*Policies
	pods *podindex.Index
}

// New returns an Evaluator, in constant time. pods must not be modified afterwards.
func New(policies *Policies, pods *podindex.Index) *Evaluator {
	return &Evaluator{Policies: policies, pods: pods}
}

// Compile parses the NetworkPolicies.
func Compile(policies []*networkingv1.NetworkPolicy, namespaces []*v1.Namespace) *Policies {
	e := &Policies{ingress: map[string][]policy{}, egress: map[string][]policy{}, namespaces: map[string]labels.Set{}}
	for _, namespace := range namespaces {
		e.namespaces[namespace.Name] = namespace.Labels
	}
	byName := func(a, b *networkingv1.NetworkPolicy) int { return cmp.Compare(a.Name, b.Name) }
	for _, object := range slices.SortedFunc(slices.Values(policies), byName) {
		in := policy{namespace: object.Namespace, pods: selector(&object.Spec.PodSelector, labels.Everything())}
		out := in
		for _, r := range object.Spec.Ingress {
			in.rules = append(in.rules, compileRule(r.From, r.Ports))
		}
		for _, r := range object.Spec.Egress {
			out.rules = append(out.rules, compileRule(r.To, r.Ports))
		}
		if slices.Contains(object.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) {
			e.ingress[object.Namespace] = append(e.ingress[object.Namespace], in)
		}
		if slices.Contains(object.Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			e.egress[object.Namespace] = append(e.egress[object.Namespace], out)
		}
	}
	return e
}

// selector parses a label selector. If that fails, it returns the argument invalid, which the caller chooses so that
// the policy fails closed.
func selector(s *metav1.LabelSelector, invalid labels.Selector) labels.Selector {
	parsed, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		return invalid
	}
	return parsed
}

func compileRule(peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort) rule {
	r := rule{ports: ports}
	for _, p := range peers {
		compiled := peer{pods: selector(cmp.Or(p.PodSelector, &metav1.LabelSelector{}), labels.Nothing())}
		switch {
		case p.IPBlock != nil:
			compiled.block = compileBlock(p.IPBlock)
		case p.NamespaceSelector != nil:
			compiled.namespaces = selector(p.NamespaceSelector, labels.Nothing())
		case p.PodSelector == nil: // an unknown kind of peer, from a later API version, matches nothing
			compiled.pods = labels.Nothing()
		}
		r.peers = append(r.peers, compiled)
	}
	return r
}

// compileBlock parses an ipBlock. It accepts CIDRs with leading zeros or host bits, as older API servers do.
func compileBlock(b *networkingv1.IPBlock) *block {
	cidrs, err := networkpb.Parse(append([]string{b.CIDR}, b.Except...), func(text string) (netip.Prefix, error) {
		_, cidr, err := netutils.ParseCIDRSloppy(text)
		if err != nil {
			return netip.Prefix{}, err
		}
		return netip.ParsePrefix(cidr.String())
	})
	if err != nil {
		return &block{}
	}
	return &block{cidrs[0], cidrs[1:]}
}

// Allows reports whether the source's egress policies and the destination's ingress policies allow a flow.
func (e *Evaluator) Allows(protocol networkpb.Protocol, source netip.Addr, destination netip.AddrPort) bool {
	return source == destination.Addr() ||
		e.allows(e.egress, source, destination.Addr(), protocol, destination) && e.allows(e.ingress, destination.Addr(), source, protocol, destination)
}

// Knows reports whether a pod has the address. The policies of an unknown pod cannot be evaluated.
func (e *Evaluator) Knows(addr netip.Addr) bool { return e.pods.At(addr) != nil }

// Owner returns the UID of the pod whose policies apply to an address, or "".
func (e *Evaluator) Owner(addr netip.Addr) types.UID {
	if pod := e.pods.At(addr); pod != nil {
		return pod.UID()
	}
	return ""
}

// PodsIn returns the pods in a CIDR.
func (e *Evaluator) PodsIn(cidr netip.Prefix) []*podindex.Pod { return e.pods.In(cidr) }

// AdmitsSomePods reports whether an ingress rule of the pod at an address has a selector, so that a source's labels can matter.
func (e *Evaluator) AdmitsSomePods(addr netip.Addr) bool {
	pod := e.pods.At(addr)
	hasSelector := func(r rule) bool { return slices.ContainsFunc(r.peers, func(p peer) bool { return p.block == nil }) }
	return pod != nil && slices.ContainsFunc(e.ingress[pod.Namespace()], func(p policy) bool {
		return p.selects(pod) && slices.ContainsFunc(p.rules, hasSelector)
	})
}

// allows reports whether the ingress or egress policies (direction) of the pod with the IP subject allow its traffic with the IP other.
func (e *Evaluator) allows(direction map[string][]policy, subject, other netip.Addr, protocol networkpb.Protocol, destination netip.AddrPort) bool {
	pod := e.pods.At(subject)
	if pod == nil {
		return true
	}
	hasPort := func(ports portRange) bool { return ports.contains(protocol, destination.Port()) }
	isolated := false
	for _, p := range direction[pod.Namespace()] {
		if !p.selects(pod) {
			continue
		}
		isolated = true
		for _, r := range p.rules {
			if (len(r.peers) == 0 || slices.ContainsFunc(r.peers, func(peer peer) bool { return e.matches(&p, peer, other) })) &&
				slices.ContainsFunc(r.portRanges(e.pods.At(destination.Addr())), hasPort) {
				return true
			}
		}
	}
	return !isolated
}

func (p *policy) selects(pod *podindex.Pod) bool {
	return pod.Namespace() == p.namespace && p.pods.Matches(pod.Labels())
}

func (e *Evaluator) matches(p *policy, peer peer, addr netip.Addr) bool {
	if peer.block != nil {
		return peer.block.cidr.Contains(addr) && !networkpb.Contains(peer.block.except, addr)
	}
	pod := e.pods.At(addr)
	if pod == nil || !peer.pods.Matches(pod.Labels()) {
		return false
	}
	if peer.namespaces == nil {
		return pod.Namespace() == p.namespace
	}
	namespace, known := e.namespaces[pod.Namespace()]
	return known && peer.namespaces.Matches(namespace)
}

// portRange is a range of ports of one IP protocol. A zero protocol or first port stands for all.
type portRange struct{ protocol, first, last uint32 }

func (r portRange) contains(protocol networkpb.Protocol, port uint16) bool {
	return r.protocol == 0 || networkpb.Protocol(r.protocol) == protocol && (r.first == 0 || r.first <= uint32(port) && uint32(port) <= r.last) //nolint:gosec // a protocol number
}

// portRanges returns the ports that the rule allows at a destination pod, which is nil for any other destination.
func (r *rule) portRanges(destination *podindex.Pod) (ranges []portRange) {
	if len(r.ports) == 0 {
		return []portRange{{}}
	}
	for _, port := range r.ports {
		protocol, known := protocols[ptr.Deref(port.Protocol, "")]
		switch {
		case !known:
		case port.Port == nil:
			ranges = append(ranges, portRange{protocol: protocol})
		case port.Port.Type == intstr.Int:
			ranges = append(ranges, numbered(protocol, port.Port.IntVal, ptr.Deref(port.EndPort, port.Port.IntVal)))
		case destination != nil:
			for _, number := range destination.NamedPorts(port.Port.StrVal, ptr.Deref(port.Protocol, "")) {
				ranges = append(ranges, numbered(protocol, number, number))
			}
		}
	}
	return ranges
}

func numbered(protocol uint32, first, last int32) portRange {
	return portRange{protocol, uint32(first), uint32(last)} //nolint:gosec // the API server validates ports
}
