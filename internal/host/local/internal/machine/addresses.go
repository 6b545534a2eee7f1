// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package machine

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
)

const loopback = "lo"

// Interface is a network interface that is up.
type Interface struct {
	Name      string
	Addresses []netip.Addr
}

// SystemInterfaces returns the interfaces of the process's network namespace that are up and pass include. The filter matters
// because the kernel dumps all addresses for each interface queried, and a host has one interface per pod.
func SystemInterfaces(include func(name string) bool) ([]Interface, error) {
	all, err := net.Interfaces()
	if err != nil {
		return nil, fmt.Errorf("listing network interfaces: %w", err)
	}
	var out []Interface
	for _, each := range all {
		if each.Flags&net.FlagUp == 0 || !include(each.Name) {
			continue
		}
		addresses, err := each.Addrs()
		if err != nil {
			continue // the interface was just removed
		}
		entry := Interface{Name: each.Name}
		for _, address := range addresses {
			if prefix, err := netip.ParsePrefix(address.String()); err == nil {
				entry.Addresses = append(entry.Addresses, prefix.Addr())
			}
		}
		out = append(out, entry)
	}
	return out, nil
}

// addresses returns the host's global unicast addresses, starting with those of the default route's interface.
func (r *Reader) addresses() []string {
	routes := defaultRoutes{
		v4: ipv4Routes.defaultRoute(r.ReadFile("proc/net/route")),
		v6: ipv6Routes.defaultRoute(r.ReadFile("proc/net/ipv6_route")),
	}
	interfaces, err := r.Interfaces(routes.include)
	if err != nil {
		r.Logger.Debug("Failed to get the host's addresses", "error", err)
		return nil
	}
	return routes.sort(interfaces)
}

// defaultRoutes holds the interface names of the IPv4 and IPv6 default routes, or "" where there is no such route.
type defaultRoutes struct{ v4, v6 string }

// include reports whether an interface may carry a node address. Interfaces without a default route are usually pod bridges,
// so they are considered only if the machine has no default route at all.
func (r defaultRoutes) include(name string) bool {
	return r == defaultRoutes{} || name == r.v4 || name == r.v6 || name == loopback
}

// sort puts the addresses of the IPv4 default route's interface first, then those of the IPv6 one. A machine that is routed by
// BGP may have its address on the loopback interface, so that interface is used for an IP family that no other one has.
func (r defaultRoutes) sort(interfaces []Interface) []string {
	type ranked struct {
		address netip.Addr
		rank    int
	}
	var all []ranked
	for _, each := range interfaces {
		if !r.include(each.Name) {
			continue
		}
		for _, address := range each.Addresses {
			address = address.Unmap().WithZone("")
			if !address.IsGlobalUnicast() {
				continue
			}
			entry := ranked{address: address, rank: 2}
			switch {
			case each.Name == loopback:
				entry.rank = 3
			case address.Is4() && each.Name == r.v4:
				entry.rank = 0
			case address.Is6() && each.Name == r.v6:
				entry.rank = 1
			}
			all = append(all, entry)
		}
	}
	slices.SortStableFunc(all, func(a, b ranked) int { return a.rank - b.rank })
	out, found := make([]string, 0, len(all)), map[bool]bool{}
	for _, entry := range all {
		if entry.rank < 3 {
			found[entry.address.Is4()] = true
		} else if found[entry.address.Is4()] {
			continue
		}
		if text := entry.address.String(); !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	return out
}

// HasAddress reports whether any interface of this machine has ip, including interfaces that carry no node address.
func (r *Reader) HasAddress(ip netip.Addr) bool {
	interfaces, err := r.Interfaces(func(string) bool { return true })
	return err == nil && slices.ContainsFunc(interfaces, func(i Interface) bool {
		return slices.ContainsFunc(i.Addresses, func(a netip.Addr) bool { return a.Unmap().WithZone("") == ip })
	})
}
