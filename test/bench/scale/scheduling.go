// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// timerSlack is how late the kernel may end a sleep.
const timerSlack = 5 * time.Millisecond

// batchWakeups lets the kernel merge the wakeups of this process and of those that it starts from now on. A Go process that waits for a CPU
// wakes its monitor thread every 20 µs, so hundreds of them would keep a small machine busy with context switches.
func batchWakeups() error {
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0); errno != 0 {
		return fmt.Errorf("setting the timer slack, which needs CGO_ENABLED=0: %w", errno)
	}
	var priority int32
	//nolint:gosec // the kernel takes the priority by pointer, and only this call reaches all threads
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_SCHED_SETSCHEDULER, 0, unix.SCHED_BATCH, uintptr(unsafe.Pointer(&priority))); errno != 0 {
		return fmt.Errorf("selecting SCHED_BATCH: %w", errno)
	}
	return nil
}
