// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build unix

package pki

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// flock waits for an exclusive lock on file and reports whether it was acquired. Closing the file releases the lock.
func flock(file *os.File) bool {
	for {
		if err := unix.Flock(int(file.Fd()), unix.LOCK_EX); !errors.Is(err, unix.EINTR) {
			return err == nil
		}
	}
}

// chownLike gives a file the owner in info.
func chownLike(root *os.Root, name string, info fs.FileInfo) error {
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || int(owner.Uid) == os.Geteuid() {
		return nil
	}
	return root.Chown(name, int(owner.Uid), int(owner.Gid))
}
