// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package packetloss

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"strconv"
	"testing"

	"golang.org/x/sys/unix"
)

// Begin drops every packet that arrives at a socket of this process with one of the IPv4 local addresses, until end is called. A
// listener shares its address with the connections that it has accepted.
func Begin(t *testing.T, local ...net.Addr) (end func()) {
	t.Helper()
	dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	forEach(t, local, func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll)
	})
	return func() {
		t.Helper()
		forEach(t, local, func(fd int) error { return unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0) })
	}
}

func forEach(t *testing.T, local []net.Addr, apply func(fd int) error) {
	t.Helper()
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range local {
		found := false
		for _, entry := range entries {
			fd, err := strconv.Atoi(entry.Name())
			if err != nil || localAddress(fd) != address.String() {
				continue
			}
			found = true
			if err := apply(fd); errors.Is(err, unix.EPERM) && os.Geteuid() != 0 {
				t.Skip("needs root to filter a TCP socket")
			} else if err != nil {
				t.Fatalf("changing the filter of the socket at %s: %v", address, err)
			}
		}
		if !found {
			t.Fatalf("no socket is open at %s", address)
		}
	}
}

// localAddress returns "" unless fd is an IPv4 socket.
func localAddress(fd int) string {
	name, _ := unix.Getsockname(fd)
	if inet, ok := name.(*unix.SockaddrInet4); ok {
		return net.JoinHostPort(netip.AddrFrom4(inet.Addr).String(), strconv.Itoa(inet.Port))
	}
	return ""
}
