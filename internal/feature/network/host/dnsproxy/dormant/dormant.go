// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package dormant

import (
	"errors"
	"os"
	"strconv"
	"syscall"

	"github.com/tombolo-dev/tombolo/internal/util/idlemem/unmap"
)

// Name is the standby's process name.
const Name = "tombolo-dns"

// The file descriptors that the standby inherits.
const (
	// LockFD is the file that the standby locks for its lifetime.
	LockFD = 3 + iota
	// ReadyFD is a pipe. The standby writes one byte to it once it has the lock.
	ReadyFD
	// FirstSocketFD is the first of the sockets.
	FirstSocketFD
)

// SocketsVariable is the environment variable that holds the number of sockets.
const SocketsVariable = "TOMBOLO_DNS_SOCKETS"

// Sockets returns the number of sockets that the standby has inherited.
func Sockets() int {
	n, _ := strconv.Atoi(os.Getenv(SocketsVariable))
	return n
}

func init() {
	if len(os.Args) == 0 || os.Args[0] != Name {
		return
	}
	_ = os.WriteFile("/proc/self/comm", []byte(Name), 0) // for ps
	if syscall.FcntlFlock(LockFD, syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}) != nil {
		os.Exit(1)
	}
	if _, err := syscall.Write(ReadyFD, []byte{0}); err != nil { // the host process has given up, so StopStandby may have missed the lock
		os.Exit(1)
	}
	_ = syscall.Close(ReadyFD)
	_ = awaitQuery(Sockets()) // if waiting fails, the standby starts now
}

// awaitQuery returns when one of the sockets is readable. It reads nothing.
func awaitQuery(sockets int) error {
	poller, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return err
	}
	defer func() { _ = syscall.Close(poller) }()
	for i := range sockets {
		if err := syscall.EpollCtl(poller, syscall.EPOLL_CTL_ADD, FirstSocketFD+i, &syscall.EpollEvent{Events: syscall.EPOLLIN}); err != nil {
			return err
		}
	}
	_ = unmap.Binary() // only saves memory
	for {
		if _, err := syscall.EpollWait(poller, make([]syscall.EpollEvent, 1), -1); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
