// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
)

// A Port attaches another machine, such as a VM, to the hosts' network. The machine at the other end of the tap device configures the
// port's address itself.
type Port struct {
	host *Host // which has an address and nothing else
}

// AddPort creates a port. Ports and hosts share one set of names.
func (c *Cluster) AddPort(ctx context.Context, name string) (*Port, error) {
	h, err := c.reserveHost(name)
	if err != nil {
		return nil, err
	}
	p := &Port{host: h}
	bridge := bridgeName(c.id)
	err = ip(ctx,
		"tuntap add dev "+p.Interface()+" mode tap",
		"link set "+p.Interface()+" master "+bridge+" up",
		fmt.Sprintf("route add %s via %s dev %s", p.PodCIDR(), p.Address().Addr(), bridge),
	)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("adding port %s: %w", name, err), p.Remove(context.WithoutCancel(ctx)))
	}
	return p, nil
}

// Interface is the name of the tap device in the test's network namespace.
func (p *Port) Interface() string { return vethName(p.host.cluster.id, p.host.index) }

// Address is the address for the machine, with the length of the network's prefix.
func (p *Port) Address() netip.Prefix { return netip.PrefixFrom(p.host.Address(), networkBits) }

// PodCIDR is the network for the machine's pods. The test's network namespace has a route to it.
func (p *Port) PodCIDR() netip.Prefix { return p.host.PodCIDR() }

// Remove removes the port. Stopping the testbed does so, too.
func (p *Port) Remove(ctx context.Context) error { return p.host.Remove(ctx) }
