// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package hostd

import (
	"os"

	"golang.org/x/sys/unix"
)

// A process that waits for the root directory announces this with a read lock on the directory. Record locks are independent of the
// flock that gives one process the directory, and leave nothing behind.

// announceWaiting marks this process as waiting for dir until done is called. It has no effect if dir cannot be locked.
func announceWaiting(dir string) (done func()) {
	file, err := os.Open(dir)
	if err != nil {
		return func() {}
	}
	_ = unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK})
	return func() { _ = file.Close() }
}

// superseded reports whether another process waits for the root directory, or a lane has replaced a dead connection.
func (s *Stack) superseded() bool {
	return hasSuccessor(s.options.RootDir) || s.options.Lanes != nil && s.options.Lanes.Bypassed()
}

// hasSuccessor reports whether another process is waiting for dir.
func hasSuccessor(dir string) bool {
	file, err := os.Open(dir)
	if err != nil {
		return false
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	return unix.FcntlFlock(file.Fd(), unix.F_OFD_GETLK, &lock) == nil && lock.Type != unix.F_UNLCK
}
