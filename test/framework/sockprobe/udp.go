// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"
)

// A burst has 512 KiB.
const (
	burstCount, burstSize = 512, 1024
	wholeBurst            = "whole and in order"
)

func newBurst() (burst [][]byte) {
	request := newRequest(opBurstPart)
	for i := range uint16(burstCount) {
		datagram := make([]byte, burstSize)
		copy(datagram, request)
		binary.BigEndian.PutUint16(datagram[requestBytes:], i)
		burst = append(burst, datagram)
	}
	return burst
}

func indexOf(datagram []byte) int { return int(binary.BigEndian.Uint16(datagram[requestBytes:])) }

func enlargeBuffer(conn *net.UDPConn) error {
	return setOption(conn, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, 8<<20)
}

// connected calls use with a connected socket.
func connected(to netip.AddrPort, use func(*net.UDPConn) (string, error)) (string, error) {
	conn, err := dial("udp", to)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := enlargeBuffer(conn.(*net.UDPConn)); err != nil {
		return "", err
	}
	return use(conn.(*net.UDPConn))
}

// unconnected calls use with a socket that receives from any address.
func unconnected(use func(*net.UDPConn) (string, error)) (string, error) {
	conn, err := net.ListenUDP("udp", nil)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return "", err
	}
	return use(conn)
}

// roundTrip sends messages, and returns the next one that arrives.
func roundTrip(conn net.Conn, messages ...[]byte) (string, error) {
	for _, message := range messages {
		if _, err := conn.Write(message); err != nil {
			return "", err
		}
	}
	buffer := make([]byte, 64<<10)
	n, err := conn.Read(buffer)
	return string(buffer[:n]), err
}

func exchange(sizes ...int) probe {
	return func(to netip.AddrPort) (string, error) {
		return connected(to, func(conn *net.UDPConn) (string, error) {
			for _, size := range sizes {
				sent := bytes.Repeat([]byte("x"), size)
				received, err := roundTrip(conn, sent)
				if err != nil {
					return "", err
				}
				if received != string(sent) {
					return fmt.Sprintf("%d of %d bytes", len(received), size), nil
				}
			}
			return "echoed", nil
		})
	}
}

func sourceIP(network string) probe {
	return source(network, func(own, seen netip.AddrPort) bool { return own.Addr() == seen.Addr() })
}

func sourcePort(network string) probe {
	return source(network, func(own, seen netip.AddrPort) bool { return own.Port() == seen.Port() })
}

func source(network string, same func(own, seen netip.AddrPort) bool) probe {
	return func(to netip.AddrPort) (string, error) {
		conn, err := dial(network, to)
		if err != nil {
			return "", err
		}
		defer conn.Close()
		seen, err := roundTrip(conn, newRequest(opSource))
		if err != nil {
			return "", err
		}
		if same(netip.MustParseAddrPort(conn.LocalAddr().String()), netip.MustParseAddrPort(seen)) {
			return "kept", nil
		}
		return "changed", nil
	}
}

// burstUp starts a flow with a burst, and sends two more.
func burstUp(to netip.AddrPort) (string, error) {
	return connected(to, func(conn *net.UDPConn) (string, error) {
		for round := range 3 {
			if _, err := roundTrip(conn, newBurst()...); err != nil {
				return fmt.Sprintf("burst %d:", round), err
			}
		}
		return wholeBurst, nil
	})
}

func burstDown(to netip.AddrPort) (string, error) {
	return connected(to, func(conn *net.UDPConn) (string, error) {
		for round := range 3 {
			if _, err := conn.Write(newRequest(opSendBurst)); err != nil {
				return "", err
			}
			for i := range burstCount {
				datagram, err := roundTrip(conn)
				if err != nil || indexOf([]byte(datagram)) != i {
					return fmt.Sprintf("burst %d lacks datagram %d", round, i), err
				}
			}
		}
		return wholeBurst, nil
	})
}

func askUnconnected(to netip.AddrPort, request []byte) (string, error) {
	return unconnected(func(conn *net.UDPConn) (string, error) {
		if _, err := conn.WriteToUDPAddrPort(request, to); err != nil {
			return "", err
		}
		return roundTrip(conn)
	})
}

func replyFromOtherPort(to netip.AddrPort) (string, error) {
	return askUnconnected(to, newRequest(opOtherPort))
}

func closedClient(to netip.AddrPort) (string, error) {
	request := newRequest(opSendOften)
	if _, err := askUnconnected(to, request); err != nil {
		return "", err
	}
	return fetch(to, request)
}

func lateReply(to netip.AddrPort) (string, error) {
	return connected(to, func(conn *net.UDPConn) (string, error) {
		if err := conn.SetDeadline(time.Now().Add(pauseTime + timeout)); err != nil {
			return "", err
		}
		return roundTrip(conn, newRequest(opLateReply))
	})
}

// sharedSocket reaches one server at several addresses from one socket. Each reply must come from the address of its request.
func sharedSocket(service, host netip.AddrPort) probe {
	return func(pod netip.AddrPort) (string, error) {
		return unconnected(func(conn *net.UDPConn) (string, error) {
			for i, to := range []netip.AddrPort{pod, service, host, pod, service, host} {
				if _, err := conn.WriteToUDPAddrPort([]byte("x"), to); err != nil {
					return "", err
				}
				_, from, err := conn.ReadFromUDP(make([]byte, 1))
				if err != nil || from.String() != to.String() {
					return fmt.Sprintf("reply %d is wrong", i), err
				}
			}
			return "matched", nil
		})
	}
}

func dscp(to netip.AddrPort) (string, error) {
	const expeditedForwarding = 184
	return connected(to, func(conn *net.UDPConn) (string, error) {
		err := setOption(conn, unix.SOL_IP, unix.IP_TOS, expeditedForwarding)
		if to.Addr().Is6() {
			err = errors.Join(err, setOption(conn, unix.SOL_IPV6, unix.IPV6_TCLASS, expeditedForwarding))
		}
		if err != nil {
			return "", err
		}
		return roundTrip(conn, newRequest(opTrafficClass))
	})
}
