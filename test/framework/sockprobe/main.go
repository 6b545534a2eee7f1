// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// timeout bounds the waits that succeed on a working network.
const timeout = 20 * time.Second

// A probe returns what a client of an address observes. An error is an observation too.
type probe func(to netip.AddrPort) (string, error)

func (p probe) observe(to netip.AddrPort) string {
	text, err := p(to)
	if err != nil {
		return strings.TrimSpace(text + " " + describe(err))
	}
	return text
}

func describe(err error) string {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno.Error()
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return "EOF"
	case os.IsTimeout(err):
		return "no response"
	}
	return err.Error()
}

var probes = map[string]probe{
	"tcp-connect":       tcpConnect,
	"tcp-source-ip":     sourceIP("tcp"),
	"tcp-source-port":   sourcePort("tcp"),
	"tcp-half-close":    halfClose,
	"tcp-server-fin":    serverHalfClose,
	"tcp-server-reset":  serverReset,
	"tcp-close":         ending(func(*net.TCPConn) error { return nil }),
	"tcp-linger":        ending(func(c *net.TCPConn) error { return c.SetLinger(5) }),
	"tcp-linger-zero":   lingerZero,
	"tcp-unread-close":  unreadClose,
	"tcp-closed-peer":   writeToClosedPeer,
	"tcp-full-backlog":  fullBacklog,
	"tcp-urgent":        urgentData,
	"tcp-slow-reader":   slowReader,
	"tcp-late-reader":   lateReader,
	"tcp-keepalive":     idleWithDeadPeer,
	"tcp-user-timeout":  busyWithDeadPeer(5*time.Second, timeout),
	"udp-exchange":      exchange(10),
	"udp-source-ip":     sourceIP("udp"),
	"udp-source-port":   sourcePort("udp"),
	"udp-sizes":         exchange(0, 1, 1472, 1473, 9000, 65507),
	"udp-burst-up":      burstUp,
	"udp-burst-down":    burstDown,
	"udp-other-port":    replyFromOtherPort,
	"udp-late-reply":    lateReply,
	"udp-closed-client": closedClient,
	"udp-dscp":          dscp,
	"ping":              ping(56),
	"ping-large":        ping(4000),
}

func main() {
	switch args := os.Args[1:]; {
	case len(args) == 1 && args[0] == "serve":
		log.Fatal(serve())
	case len(args) == 6 && args[0] == "record":
		parse := netip.MustParseAddrPort
		record(parse(args[1]), parse(args[2]), parse(args[3]), parse(args[4]), parse(args[5]))
	case len(args) == 3 && args[0] == "probe" && probes[args[1]] != nil:
		fmt.Println(probes[args[1]].observe(netip.MustParseAddrPort(args[2])))
	case len(args) == 2 && args[0] == "lookup":
		fmt.Println(lookup(args[1]))
	case len(args) == 2 && args[0] == "time":
		fmt.Println(timeLookups(args[1]))
	default:
		log.Fatal("unknown command or arguments")
	}
}

func record(pod, service, host, unused, empty netip.AddrPort) {
	var running sync.WaitGroup
	defer running.Wait()
	start := func(name, suffix string, to netip.AddrPort) {
		running.Go(func() { fmt.Printf("%s%s: %s\n", name, suffix, probes[name].observe(to)) })
	}
	for name := range probes {
		start(name, "", pod)
	}
	for _, name := range []string{"tcp-source-ip", "udp-source-ip", "udp-source-port"} {
		start(name, "/service", service)
		start(name, "/host-port", host)
	}
	for _, name := range []string{"tcp-connect", "udp-exchange"} {
		start(name, "/closed", nextPort(pod))
		start(name, "/closed-service", nextPort(service))
		start(name, "/closed-host-port", nextPort(host))
		start(name, "/no-endpoints", empty)
		start(name, "/unused", unused)
	}
	start("ping", "/unused", unused)
	fmt.Println("udp-shared-socket:", sharedSocket(service, host).observe(pod))
}

func nextPort(a netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(a.Addr(), a.Port()+1) }

func lookup(name string) string {
	addresses, err := net.LookupHost(name) //nolint:gosec // the test chooses the name
	if failure, ok := errors.AsType[*net.DNSError](err); ok {
		return failure.Err
	}
	slices.Sort(addresses)
	return strings.Join(addresses, " ")
}

// timeLookups pauses for more than a second between lookups, so that a short-lived cache entry does not help.
func timeLookups(name string) time.Duration {
	const count, pause = 10, 1200 * time.Millisecond
	var total time.Duration
	lookup(name)
	for range count {
		time.Sleep(pause)
		start := time.Now()
		lookup(name)
		total += time.Since(start)
	}
	return total / count
}

// control calls set with the descriptor of a socket.
func control(conn syscall.Conn, set func(fd int) error) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	controlErr := raw.Control(func(fd uintptr) { err = set(int(fd)) })
	return errors.Join(controlErr, err)
}

func setOption(conn syscall.Conn, level, name, value int) error {
	return control(conn, func(fd int) error { return syscall.SetsockoptInt(fd, level, name, value) })
}
