// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
)

// AddMachine adds a host without containerd whose default gateway is another host. It gives a process its own address.
func (c *Cluster) AddMachine(ctx context.Context, name string, gateway *Host) (*Host, error) {
	h, err := c.reserveHost(name)
	if err != nil {
		return nil, err
	}
	h.gateway = gateway
	if err := h.create(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("adding machine %s: %w", name, err), h.Remove(context.WithoutCancel(ctx)))
	}
	return h, nil
}

// AddRoute routes the control plane's traffic to cidr through a host. The route is removed with the testbed's bridge. cidr must be part
// of the testbed's address block, because all testbeds on this machine share one routing table.
func (c *Cluster) AddRoute(ctx context.Context, cidr netip.Prefix, via *Host) error {
	if block := c.addresses().block; !block.Contains(cidr.Addr()) || cidr.Bits() <= block.Bits() {
		return fmt.Errorf("adding a route to %s: it must be a subnet of %s", cidr, block)
	}
	return ip(ctx, fmt.Sprintf("route add %s via %s dev %s", cidr, via.Address(), bridgeName(c.id)))
}

// AddRoute routes the host's traffic to cidr through another host.
func (h *Host) AddRoute(ctx context.Context, cidr netip.Prefix, via *Host) error {
	_, err := h.Exec(ctx, "ip", "route", "add", cidr.String(), "via", via.Address().String())
	return err
}

// PinNeighbor gives the host a permanent ARP entry for another one. As in a cloud network, a connection to that host then times out
// after its power loss, instead of failing with "no route to host".
func (h *Host) PinNeighbor(ctx context.Context, other *Host) error {
	address := other.Address()
	_, err := h.Exec(ctx, "ip", "neighbor", "replace", address.String(), "lladdr", macAddress(address).String(), "dev", "eth0")
	return err
}
