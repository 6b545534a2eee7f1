// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package tunnel

import (
	"net"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/tombolo-dev/tombolo/internal/util/sockopt"
)

// The receive buffers of UDP sockets. The kernel doubles these sizes, and uses memory only for unread datagrams.
const (
	// burstBuffer holds a burst of 512 KiB until the relay gets the CPU. The kernel counts about 1 KiB of overhead per datagram.
	burstBuffer = 2 << 20
	// congestedBuffer is the socket's buffer size while the tunnel is congested, and equals the kernel's usual default. A sender that is
	// faster than the tunnel would keep a larger buffer full too.
	congestedBuffer = 104 << 10
)

// ReceiveBuffer sizes the kernel's buffer of a UDP socket, and counts the datagrams that overflow it. It is safe for concurrent use.
type ReceiveBuffer struct {
	raw     syscall.RawConn
	metrics *Metrics

	mu    sync.Mutex
	drops uint32
	// shrunk is set while the socket's buffer is reduced to congestedBuffer.
	shrunk bool
	// waiting is set while the socket's reader is blocked on a congested tunnel. waited is set if it was blocked at any time since the last
	// periodic check.
	waiting, waited bool
}

// NewReceiveBuffer enlarges the socket's buffer for bursts.
func NewReceiveBuffer(conn *net.UDPConn, metrics *Metrics) *ReceiveBuffer {
	raw, _ := conn.SyscallConn() // fails only for a nil connection
	AllowBursts(raw)
	return &ReceiveBuffer{raw: raw, metrics: metrics}
}

// AllowBursts enlarges the receive buffer of a socket. Without CAP_NET_ADMIN, net.core.rmem_max caps the size.
func AllowBursts(raw syscall.RawConn) { setReceiveBuffer(raw, burstBuffer) }

func setReceiveBuffer(raw syscall.RawConn, size int) {
	if sockopt.Set(raw, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, size) != nil {
		_ = sockopt.Set(raw, unix.SOL_SOCKET, unix.SO_RCVBUF, size) // a smaller buffer only drops more datagrams of a burst
	}
}

// IsEmpty reports whether a read would block or fail.
func (b *ReceiveBuffer) IsEmpty() bool {
	var peekErr error
	err := b.raw.Control(func(fd uintptr) { _, _, peekErr = unix.Recvfrom(int(fd), nil, unix.MSG_PEEK|unix.MSG_DONTWAIT) })
	return err != nil || peekErr != nil
}

// CountDrops adds the kernel's drops since the last call to the metrics.
func (b *ReceiveBuffer) CountDrops() {
	b.mu.Lock()
	defer b.mu.Unlock()
	_ = b.raw.Control(func(fd uintptr) { // the error is ignored: a closed socket has no drops to count
		var info [unix.SK_MEMINFO_VARS]uint32
		size := uint32(unsafe.Sizeof(info))
		//nolint:gosec // package unix has no function for SO_MEMINFO
		_, _, errno := unix.RawSyscall6(unix.SYS_GETSOCKOPT, fd, unix.SOL_SOCKET, unix.SO_MEMINFO,
			uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0)
		if errno == 0 {
			b.metrics.Dropped(DropSocketFull, int(info[unix.SK_MEMINFO_DROPS]-b.drops))
			b.drops = info[unix.SK_MEMINFO_DROPS]
		}
	})
}

// whileCongested shrinks the buffer and calls wait, so that the flows behind a congested tunnel pin little memory.
func (b *ReceiveBuffer) whileCongested(wait func() error) error {
	b.setWaiting(true)
	defer b.setWaiting(false)
	return wait()
}

func (b *ReceiveBuffer) setWaiting(waiting bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = waiting
	b.waited = true
	if !b.shrunk {
		setReceiveBuffer(b.raw, congestedBuffer)
		b.shrunk = true
	}
}

// sweep runs periodically. It updates the drop metric, and enlarges the socket's buffer again once the tunnel is no longer congested.
func (b *ReceiveBuffer) sweep() {
	b.CountDrops()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.shrunk && !b.waited {
		AllowBursts(b.raw)
		b.shrunk = false
	}
	b.waited = b.waiting
}
