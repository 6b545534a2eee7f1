// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"

	networkpb "github.com/tombolo-dev/tombolo/internal/feature/network/pb"
	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
)

// site is the host's part in direct traffic, as of the last inspection.
type site struct {
	// address is the host's validated address in the LAN.
	address netip.Addr
}

// peers returns the hosts that the named node's host reaches directly. The directory may still have the record of an earlier host.
func (s site) peers(directory *peer.Directory, node string) []*networkpb.SitePeer {
	if !s.address.IsValid() {
		return nil
	}
	return directory.SitePeers(node)
}
