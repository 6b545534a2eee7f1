// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packets

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

// The sizes of headers, and the positions of their fields.
const (
	ipv4Bytes, ipv6Bytes          = 20, 40
	tcpBytes, udpBytes, icmpBytes = 20, 8, 8

	ipv4Length, ipv4ID, ipv4Fragment, ipv4Protocol, ipv4Checksum, ipv4Source = 2, 4, 6, 9, 10, 12
	ipv6Length, ipv6Protocol, ipv6Source                                     = 4, 6, 8
	tcpSequence, tcpOffset, tcpFlags, tcpChecksum                            = 4, 12, 13, 16
	udpLength, udpChecksum                                                   = 4, 6
	icmpChecksum, icmpMTU                                                    = 2, 4
)

const (
	// ipv4Start is the first byte of an IPv4 header without options.
	ipv4Start = 0x45
	// The bits of the field at ipv4Fragment.
	dontFragment, moreFragments, offsetMask = 0x4000, 0x2000, 0x1fff
	// The flags of TCP.
	tcpFIN, tcpSYN, tcpRST, tcpACK = 0x01, 0x02, 0x04, 0x10

	// minMTU is that of IPv6. An ICMP error is no longer.
	minMTU = 1280
	// minSegment bounds the receiving kernel's work for one packet. It is Linux's least MSS.
	minSegment = 48
)

// packet is a message of kindPacket that may be forwarded if its connection is known.
type packet struct {
	// Connection has the packet's own direction. That of an ICMP error is the reverse of the quoted packet's.
	Connection
	message []byte
	// transport is the length of the IP header.
	transport int
	flags     byte // of TCP
	isError   bool
	// isACK is set for a TCP packet that has only that flag, and no data.
	isACK bool
}

func (p *packet) ip() []byte    { return p.message[headerBytes:] }
func (p *packet) partial() bool { return p.message[1]&flagPartial != 0 }
func (p *packet) segment() int  { return int(binary.BigEndian.Uint16(p.message[2:])) }
func (p *packet) isSYN() bool   { return p.flags&(tcpSYN|tcpACK) == tcpSYN }

func sequenceOf(tcpHeader []byte) uint32 { return binary.BigEndian.Uint32(tcpHeader[tcpSequence:]) }

// checksumAt returns the position of the checksum in the header of TCP or UDP.
func (p *packet) checksumAt() int {
	if p.isTCP() {
		return tcpChecksum
	}
	return udpChecksum
}

// ipHeader is the header of a packet without options or extension headers.
type ipHeader struct {
	source, destination netip.Addr
	protocol            uint8
	// size is that of the header, and total that of the packet according to the header.
	size, total int
	// fragment is the field at ipv4Fragment.
	fragment uint16
}

func parseIP(ip []byte) (h ipHeader, ok bool) {
	switch {
	case len(ip) >= ipv4Bytes && ip[0] == ipv4Start:
		h.source, h.destination = netip.AddrFrom4([4]byte(ip[ipv4Source:])), netip.AddrFrom4([4]byte(ip[ipv4Source+4:]))
		h.protocol, h.fragment = ip[ipv4Protocol], binary.BigEndian.Uint16(ip[ipv4Fragment:])
		h.size, h.total = ipv4Bytes, int(binary.BigEndian.Uint16(ip[ipv4Length:]))
	case len(ip) >= ipv6Bytes && ip[0]>>4 == 6:
		h.source, h.destination = netip.AddrFrom16([16]byte(ip[ipv6Source:])), netip.AddrFrom16([16]byte(ip[ipv6Source+16:]))
		h.protocol = ip[ipv6Protocol]
		h.size, h.total = ipv6Bytes, ipv6Bytes+int(binary.BigEndian.Uint16(ip[ipv6Length:]))
	default:
		return h, false
	}
	return h, true
}

// connection reads the ports from at least four bytes.
func (h ipHeader) connection(transport []byte) Connection {
	return Connection{
		Protocol:    h.protocol,
		Source:      netip.AddrPortFrom(h.source, binary.BigEndian.Uint16(transport)),
		Destination: netip.AddrPortFrom(h.destination, binary.BigEndian.Uint16(transport[2:])),
	}
}

// parse returns false for a message that must never be forwarded.
func parse(message []byte) (p packet, ok bool) {
	if len(message) < headerBytes || message[0] != kindPacket {
		return p, false
	}
	p.message = message
	h, ok := parseIP(p.ip())
	if !ok || h.total != len(p.ip()) || h.fragment&(moreFragments|offsetMask) != 0 {
		return p, false
	}
	p.transport = h.size
	transport := p.ip()[h.size:]
	switch {
	case h.protocol == unix.IPPROTO_TCP && len(transport) >= tcpBytes:
		p.Connection, p.flags = h.connection(transport), transport[tcpFlags]
		size := int(transport[tcpOffset]>>4) * 4
		p.isACK = p.flags == tcpACK && size == len(transport)
		return p, size >= tcpBytes && size <= len(transport) && (p.segment() == 0 || p.partial() && p.segment() >= minSegment)
	case h.protocol == unix.IPPROTO_UDP && len(transport) >= udpBytes:
		p.Connection = h.connection(transport)
		return p, p.segment() == 0
	}
	p.isError = true
	p.Connection, ok = parseError(h, transport)
	return p, ok && !p.partial() && p.segment() == 0 && h.total <= minMTU
}

// parseError returns the reverse of the connection that an ICMP error quotes.
func parseError(h ipHeader, icmp []byte) (Connection, bool) {
	if len(icmp) < icmpBytes || !isForwardedError(h, icmp) {
		return Connection{}, false
	}
	quoted, ok := parseIP(icmp[icmpBytes:])
	const portsBytes = 4
	if !ok || quoted.source != h.destination || quoted.fragment&offsetMask != 0 || len(icmp) < icmpBytes+quoted.size+portsBytes {
		return Connection{}, false
	}
	return quoted.connection(icmp[icmpBytes+quoted.size:]).reversed(), true
}

// isForwardedError reports whether a message is "destination unreachable", "time exceeded", or "packet too big" with a usual MTU. The client
// applies an MTU to the Service's address, and thus to its other endpoints.
func isForwardedError(h ipHeader, icmp []byte) bool {
	const (
		unreachable4, timeExceeded4, fragmentationNeeded = 3, 11, 4
		unreachable6, tooBig6, timeExceeded6             = 1, 2, 3
	)
	kind, code, mtu := icmp[0], icmp[1], binary.BigEndian.Uint32(icmp[icmpMTU:])
	switch {
	case h.source.Is4() && h.protocol == unix.IPPROTO_ICMP:
		return kind == timeExceeded4 || kind == unreachable4 && (code != fragmentationNeeded || mtu&0xffff >= minMTU)
	case h.source.Is6() && h.protocol == unix.IPPROTO_ICMPV6:
		return kind == unreachable6 || kind == timeExceeded6 || kind == tooBig6 && mtu >= minMTU
	}
	return false
}
