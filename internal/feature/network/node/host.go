// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// ReasonInvalidHostIP is the reason of the event on a Node whose host reports an address that it may not have.
const ReasonInvalidHostIP = "InvalidHostIP"

// hostIPSelector decides which addresses the pods get as their host's.
type hostIPSelector struct {
	scope *scopeTracker
	// reported, configured and changed are Options.HostIPs, HostIPsConfigured and HostIPsChanged.
	reported   func() []string
	configured bool
	changed    func()
	// inbound is Settings.HostInbound.
	inbound bool

	// hostAddresses replaces the host's IPs unless it is empty. It is nil until known.
	hostAddresses atomic.Pointer[[]netip.Addr]
}

// HostIPs returns the addresses for status.hostIPs. With Settings.HostInbound, they are the host's addresses in its pod CIDRs, which
// are unique and routed, and there are none until those are known. It is safe for concurrent use.
func (h *hostIPSelector) HostIPs() []string {
	detected := h.reported()
	switch addresses := h.hostAddresses.Load(); {
	case !h.inbound:
		return h.acceptedHostIPs()
	case addresses == nil || len(detected) == 0:
		return nil
	case len(*addresses) == 0:
		return h.acceptedHostIPs()
	default:
		ips := networkpb.Strings(*addresses)
		if (*addresses)[0].Is6() != strings.Contains(detected[0], ":") { // the first address selects the pods' primary IP family
			slices.Reverse(ips)
		}
		return ips
	}
}

// ReplacesHostIPs reports whether HostIPs returns addresses of the pod CIDRs. It is safe for concurrent use.
func (h *hostIPSelector) ReplacesHostIPs() bool {
	addresses := h.hostAddresses.Load()
	return addresses != nil && len(*addresses) > 0
}

// setHostAddresses decides the result of HostIPs. accepted is whether the host takes flows to its own address.
func (h *hostIPSelector) setHostAddresses(ownCIDRs []netip.Prefix, accepted bool) {
	if !h.inbound {
		return
	}
	var addresses []netip.Addr
	for _, cidr := range ownCIDRs {
		if accepted {
			addresses = append(addresses, router.HostAddress(cidr))
		}
	}
	if previous := h.hostAddresses.Swap(&addresses); previous == nil || !slices.Equal(*previous, addresses) {
		h.changed()
	}
}

// acceptedHostIPs returns the configured host IPs, or those of the detected ones that the host may have.
func (h *hostIPSelector) acceptedHostIPs() []string {
	if h.configured {
		return h.reported()
	}
	return h.scope.filterHostIPs(h.reported())
}

func (h *hostIPSelector) addRejectedHostIPs(found warnings) {
	accepted := h.acceptedHostIPs()
	for _, ip := range h.reported() {
		if h.scope.known() && !h.ReplacesHostIPs() && !slices.Contains(accepted, ip) {
			found.add(ReasonInvalidHostIP, "The host's IP %s is outside --allowed-host-cidrs or in the pod CIDR of another node, so pods do not get it: "+
				"correct the host's address or that flag, or set --host-ip", ip)
		}
	}
}
