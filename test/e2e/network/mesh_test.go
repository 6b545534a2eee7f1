// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package network

import (
	"net/netip"

	"github.com/tombolo-dev/tombolo/test/framework/testnet"
)

// hostAddress is the first address of the /24 that holds a pod's address. The host uses it for its own connections.
func hostAddress(pod testnet.Peer) string {
	return netip.PrefixFrom(netip.MustParseAddr(pod.IP), 24).Masked().Addr().Next().String()
}
