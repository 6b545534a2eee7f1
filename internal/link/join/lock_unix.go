// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build unix

package join

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// tryLock takes an exclusive lock on file, unless it would have to wait.
func tryLock(file *os.File) (acquired bool, _ error) {
	err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) || errors.Is(err, unix.EINTR) {
		return false, nil
	}
	return err == nil, err
}
