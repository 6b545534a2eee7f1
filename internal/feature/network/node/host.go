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

// hostIPSelector chooses the addresses for the pods' status.hostIPs.
type hostIPSelector struct {
	scope *scopeTracker
	// reported returns the host's IPs, and configured is set if they are configured and not detected. changed is called
	// when the selected addresses change.
	reported   func() []string
	configured bool
	changed    func()
	// inbound is set if the cluster should reach hostNetwork pods (--host-network-inbound).
	inbound bool

	// hostAddresses holds the host's own addresses in its pod CIDRs. If there are any, they replace the reported IPs. It is nil until known.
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

// ReplacesHostIPs reports whether status.hostIPs has the host's addresses in its pod CIDRs instead of its real IPs. It
// is safe for concurrent use.
func (h *hostIPSelector) ReplacesHostIPs() bool {
	addresses := h.hostAddresses.Load()
	return addresses != nil && len(*addresses) > 0
}

// setHostAddresses selects the host's addresses in ownCIDRs for status.hostIPs, if --host-network-inbound is set. It selects none unless
// accepted is true, which means that the host accepts flows to those addresses.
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

// acceptedHostIPs returns the configured host IPs, or else the detected ones that pass validation.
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
