// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package peer

import "net/netip"

// Others returns the pod CIDRs of all nodes but the named one, sorted by address.
func (d *Directory) Others(except string) (cidrs []netip.Prefix) {
	for _, block := range d.blocks {
		if block.owner.Name != except {
			cidrs = append(cidrs, block.Prefix)
		}
	}
	return cidrs
}
