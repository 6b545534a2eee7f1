// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/rand"
	"net"
	"net/netip"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
)

// ping sends one echo request, and waits for its reply or its error.
func ping(size int) probe {
	return func(to netip.AddrPort) (string, error) {
		network, request, reply := "ip4:1", icmp.Type(ipv4.ICMPTypeEcho), byte(ipv4.ICMPTypeEchoReply)
		if to.Addr().Is6() {
			network, request, reply = "ip6:58", ipv6.ICMPTypeEchoRequest, byte(ipv6.ICMPTypeEchoReply)
		}
		conn, err := net.ListenPacket(network, "")
		if err != nil {
			return "", err
		}
		defer conn.Close()
		if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
			return "", err
		}
		// The first four bytes are the identifier and the sequence number.
		body := make([]byte, 4+size)
		_, _ = rand.Read(body) // never fails
		message, err := (&icmp.Message{Type: request, Body: &icmp.RawBody{Data: body}}).Marshal(nil)
		if err != nil {
			return "", err
		}
		if _, err := conn.WriteTo(message, &net.IPAddr{IP: to.Addr().AsSlice()}); err != nil {
			return "", err
		}
		buffer := make([]byte, 64<<10)
		for {
			n, from, err := conn.ReadFrom(buffer)
			switch {
			case err != nil:
				return "", err
			case buffer[0] == reply && bytes.Equal(buffer[4:n], body) && from.String() == to.Addr().String():
				return "reply", nil
			case buffer[0] != reply && bytes.Contains(buffer[:n], body[:4]):
				return "ICMP error", nil
			}
		}
	}
}
