// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package router

import (
	"errors"
	"net/netip"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// ForgetFlow deletes the current namespace's conntrack entry of a flow, given its addresses after NAT. The flow's next packet is then
// treated as its first.
func ForgetFlow(protocol uint8, source, destination netip.AddrPort) error {
	_, err := requestFlow(nl.IPCTNL_MSG_CT_DELETE, protocol, source, destination)
	return err
}

// ForgetClosedConnection is ForgetFlow for a TCP connection, but keeps the entry of one that is open.
func ForgetClosedConnection(source, destination netip.AddrPort) error {
	entries, err := requestFlow(nl.IPCTNL_MSG_CT_GET, TCP, source, destination)
	if err != nil || len(entries) == 0 {
		return err
	}
	state := nestedAttribute(entries[0][nl.SizeofNfgenmsg:], nl.CTA_PROTOINFO, nl.CTA_PROTOINFO_TCP, nl.CTA_PROTOINFO_TCP_STATE)
	if len(state) == 0 || state[0] != nl.TCP_CONNTRACK_TIME_WAIT && state[0] != nl.TCP_CONNTRACK_CLOSE {
		return nil
	}
	return ForgetFlow(TCP, source, destination)
}

// requestFlow sends a request for one conntrack entry, which the library can only find by listing the whole table. A missing entry is no
// error.
func requestFlow(operation int, protocol uint8, source, destination netip.AddrPort) (responses [][]byte, _ error) {
	from, to := nl.CTA_IP_V4_SRC, nl.CTA_IP_V4_DST
	if source.Addr().Is6() {
		from, to = nl.CTA_IP_V6_SRC, nl.CTA_IP_V6_DST
	}
	reply := nl.NewRtAttr(unix.NLA_F_NESTED|nl.CTA_TUPLE_REPLY, nil)
	addresses := reply.AddRtAttr(unix.NLA_F_NESTED|nl.CTA_TUPLE_IP, nil)
	addresses.AddRtAttr(from, destination.Addr().AsSlice())
	addresses.AddRtAttr(to, source.Addr().AsSlice())
	ports := reply.AddRtAttr(unix.NLA_F_NESTED|nl.CTA_TUPLE_PROTO, nil)
	ports.AddRtAttr(nl.CTA_PROTO_NUM, []byte{protocol})
	ports.AddRtAttr(nl.CTA_PROTO_SRC_PORT, bigEndian(destination.Port()))
	ports.AddRtAttr(nl.CTA_PROTO_DST_PORT, bigEndian(source.Port()))
	request := nl.NewNetlinkRequest(netlink.ConntrackTable<<8|operation, unix.NLM_F_ACK)
	request.AddData(&nl.Nfgenmsg{NfgenFamily: uint8(familyOf(source.Addr()).af), Version: nl.NFNETLINK_V0}) //nolint:gosec // AF_INET or AF_INET6
	request.AddData(reply)
	responses, err := request.Execute(unix.NETLINK_NETFILTER, 0)
	if errors.Is(err, unix.ENOENT) {
		return nil, nil
	}
	return responses, err
}

// nestedAttribute returns the value of the netlink attribute at a path of types, or nil.
func nestedAttribute(data []byte, path ...uint16) []byte {
	for _, wanted := range path {
		attributes, _ := nl.ParseRouteAttr(data) // returns none for malformed data
		data = nil
		for _, attribute := range attributes {
			if attribute.Attr.Type&nl.NLA_TYPE_MASK == wanted {
				data = attribute.Value
			}
		}
	}
	return data
}
