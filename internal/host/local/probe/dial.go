// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package probe

import (
	"net"
	"syscall"
)

// linger is SO_LINGER in seconds. With the default wait of a minute after close, a host with many probes runs out of ports.
const linger = 1

// newDialer returns a dialer for short-lived connections.
func newDialer() *net.Dialer {
	return &net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		// Best effort: the connection also works without SO_LINGER.
		return raw.Control(func(fd uintptr) {
			_ = syscall.SetsockoptLinger(int(fd), syscall.SOL_SOCKET, syscall.SO_LINGER, &syscall.Linger{Onoff: 1, Linger: linger})
		})
	}}
}
