// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package ipscope

import (
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/tombolo-dev/tombolo/internal/feature/network/router"
	"github.com/tombolo-dev/tombolo/internal/protocol/networkpb"
)

// HostIPs chooses the addresses for the pods' status.hostIPs.
type HostIPs struct {
	Scope *Scope
	// Reported returns the host's IPs, and Configured is set if they are configured and not detected. Changed is called
	// when the selected addresses change.
	Reported   func() []string
	Configured bool
	Changed    func()
	// Inbound is set if the cluster should reach hostNetwork pods (--host-network-inbound).
	Inbound bool

	// hostAddresses holds the host's own addresses in its pod CIDRs. If there are any, they replace the reported IPs. It is nil until
	// known.
	hostAddresses atomic.Pointer[[]netip.Addr]
}

// Selected returns the addresses for status.hostIPs. With Inbound, they are the host's addresses in its pod CIDRs, which
// are unique and routed, and there are none until those are known. It is safe for concurrent use.
func (h *HostIPs) Selected() []string {
	detected := h.Reported()
	switch addresses := h.hostAddresses.Load(); {
	case !h.Inbound:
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
func (h *HostIPs) ReplacesHostIPs() bool {
	addresses := h.hostAddresses.Load()
	return addresses != nil && len(*addresses) > 0
}

// SetHostAddresses selects the host's addresses in ownCIDRs for status.hostIPs, if --host-network-inbound is set. It selects none unless
// accepted is true, which means that the host accepts flows to those addresses.
func (h *HostIPs) SetHostAddresses(ownCIDRs []netip.Prefix, accepted bool) {
	if !h.Inbound {
		return
	}
	var addresses []netip.Addr
	for _, cidr := range ownCIDRs {
		if accepted {
			addresses = append(addresses, router.HostAddress(cidr))
		}
	}
	if previous := h.hostAddresses.Swap(&addresses); previous == nil || !slices.Equal(*previous, addresses) {
		h.Changed()
	}
}

// acceptedHostIPs returns the configured host IPs, or else the detected ones that pass validation.
func (h *HostIPs) acceptedHostIPs() []string {
	if h.Configured {
		return h.Reported()
	}
	return h.Scope.filterHostIPs(h.Reported())
}

// Rejected returns the reported IPs that the pods do not get, because they have failed validation.
func (h *HostIPs) Rejected() []string {
	if !h.Scope.Known() || h.ReplacesHostIPs() {
		return nil
	}
	accepted := h.acceptedHostIPs()
	return slices.DeleteFunc(slices.Clone(h.Reported()), func(ip string) bool { return slices.Contains(accepted, ip) })
}
