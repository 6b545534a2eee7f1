// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package rawio

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// MaxBuffers is the most buffers that one call takes.
const MaxBuffers = 16

// Read is like readv(2), but fails with EAGAIN instead of blocking.
func Read(fd uintptr, buffers ...[]byte) (int, error) { return transfer(unix.SYS_RECVMSG, fd, buffers) }

// Write is like writev(2), but fails with EAGAIN instead of blocking.
func Write(fd uintptr, buffers ...[]byte) (int, error) {
	return transfer(unix.SYS_SENDMSG, fd, buffers)
}

//nolint:gosec // the system calls take pointers
func transfer(call, fd uintptr, buffers [][]byte) (int, error) {
	var vectors [MaxBuffers]unix.Iovec
	for i, buffer := range buffers {
		vectors[i].Base = unsafe.SliceData(buffer)
		vectors[i].SetLen(len(buffer))
	}
	message := unix.Msghdr{Iov: &vectors[0]}
	message.SetIovlen(len(buffers))
	for {
		switch n, _, errno := unix.RawSyscall(call, fd, uintptr(unsafe.Pointer(&message)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL); errno {
		case 0:
			return int(n), nil
		case unix.EINTR:
		default:
			return 0, errno
		}
	}
}
