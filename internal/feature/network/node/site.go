// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/tombolo-dev/tombolo/internal/feature/network/peer"
	"github.com/tombolo-dev/tombolo/internal/feature/network/services"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// site states whether the host can exchange pod traffic directly with other hosts in its LAN, as of the host's last inspection.
type site struct {
	// address is the host's validated address in the LAN. If it is invalid, problem has the reason and the remedy.
	address netip.Addr
	problem string
}

// siteOf validates the LAN address that the host reports. The other hosts of the site send packets to it if their --site-cidr contains it.
func (s *Settings) siteOf(host *networkpb.InspectResponse) site {
	switch addr, err := netip.ParseAddr(host.GetSiteAddress()); {
	case host.GetSiteAddress() == "":
		return site{problem: cmp.Or(host.GetSiteProblem(), "its owner has not allowed it: set --site-cidr on the host")}
	case err != nil || !services.Dialable(addr) || networkpb.Contains(slices.Concat(WholePool(s.Pool), s.PodCIDRs), addr):
		return site{problem: fmt.Sprintf("its address %q is not a unicast address outside the pod network: correct --site-cidr on the host", host.GetSiteAddress())}
	case !s.allows(addr):
		return site{problem: fmt.Sprintf("its address %s is outside --allowed-host-cidrs: add the LAN to that flag", addr)}
	default:
		return site{address: addr}
	}
}

// peers returns the hosts that the named node's host reaches directly over its LAN. It returns none if the host has no valid LAN address,
// even if the directory still has that of the node's previous host.
func (s site) peers(directory *peer.Directory, node string) []*networkpb.SitePeer {
	if !s.address.IsValid() {
		return nil
	}
	return directory.SitePeers(node)
}

// siteProblem returns why the host cannot exchange traffic directly with the hosts in its LAN, or "". It requires a
// completed reconciliation.
func (c *Controller) siteProblem() string {
	switch {
	case *c.status.offReason != "":
		return *c.status.offReason
	case c.network.site.problem != "":
		return c.network.site.problem
	case c.peerPort.port == 0 || !c.network.hostAccepts:
		return "its pods accept no connections from other hosts: enable --peer-port and the built-in pod network"
	case c.cluster.peers == nil:
		return "the node cannot find them: grant list and watch on nodes and on leases in kube-node-lease"
	default:
		return ""
	}
}
