// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package networkpb

import (
	"fmt"
	"math/big"
	"net/netip"
	"slices"
)

// Contains reports whether any of the prefixes contains addr.
func Contains(prefixes []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(prefixes, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// Covers reports whether one of the prefixes contains all of p.
func Covers(prefixes []netip.Prefix, p netip.Prefix) bool {
	return slices.ContainsFunc(prefixes, func(outer netip.Prefix) bool { return outer.Bits() <= p.Bits() && outer.Contains(p.Addr()) })
}

// Enclosing returns all prefixes that contain addr.
func Enclosing(addr netip.Addr) []netip.Prefix {
	prefixes := make([]netip.Prefix, addr.BitLen()+1)
	for bits := range prefixes {
		prefixes[bits] = netip.PrefixFrom(addr, bits).Masked()
	}
	return prefixes
}

// SiteCIDRs returns the pod CIDRs of peers that a node has validated.
func SiteCIDRs(peers []*SitePeer) (cidrs []netip.Prefix) {
	for _, peer := range peers {
		own, _ := Parse(peer.GetPodCidrs(), netip.ParsePrefix)
		cidrs = append(cidrs, own...)
	}
	return cidrs
}

// Subtract returns the CIDRs that cover cidr except for the holes.
func Subtract(cidr netip.Prefix, holes []netip.Prefix) []netip.Prefix {
	switch {
	case Covers(holes, cidr):
		return nil
	case !slices.ContainsFunc(holes, cidr.Overlaps):
		return []netip.Prefix{cidr}
	}
	bytes, bits := cidr.Addr().AsSlice(), cidr.Bits()
	bytes[bits/8] |= 0x80 >> (bits % 8)
	upper, _ := netip.AddrFromSlice(bytes)
	return append(Subtract(netip.PrefixFrom(cidr.Addr(), bits+1), holes), Subtract(netip.PrefixFrom(upper, bits+1), holes)...)
}

// Subnet returns the subnet of cidr that has the given prefix length and index. The index must be within cidr.
func Subnet(cidr netip.Prefix, length int, index int64) netip.Prefix {
	bytes, offset := cidr.Addr().AsSlice(), big.NewInt(index)
	offset.Lsh(offset, uint(cidr.Addr().BitLen()-length))
	addr, _ := netip.AddrFromSlice(offset.Add(offset, new(big.Int).SetBytes(bytes)).FillBytes(bytes))
	return netip.PrefixFrom(addr, length)
}

// ValidatePodCIDRs checks the CIDRs of a built-in pod network.
func ValidatePodCIDRs(cidrs []netip.Prefix) error {
	if len(cidrs) == 0 || len(cidrs) > 2 || len(cidrs) == 2 && cidrs[0].Addr().Is4() == cidrs[1].Addr().Is4() {
		return fmt.Errorf("%v must be one CIDR, or one per IP family", cidrs)
	}
	for _, cidr := range cidrs {
		hostBits := cidr.Addr().BitLen() - cidr.Bits()
		switch {
		case !cidr.IsValid() || !cidr.Addr().IsGlobalUnicast() || cidr.Addr().Is4In6():
			return fmt.Errorf("%s must be a unicast CIDR", cidr)
		case cidr != cidr.Masked():
			return fmt.Errorf("%s has host bits set: use %s", cidr, cidr.Masked())
		case hostBits < 3 || cidr.Bits() < 8:
			return fmt.Errorf("%s must have a prefix length from 8 to %d", cidr, cidr.Addr().BitLen()-3)
		}
	}
	return nil
}
