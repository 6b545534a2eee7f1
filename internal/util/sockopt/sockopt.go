// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package sockopt sets the options of a socket that package net owns.
package sockopt

import (
	"errors"
	"syscall"
)

// Set sets an integer option.
func Set(raw syscall.RawConn, level, option, value int) (err error) {
	controlErr := raw.Control(func(fd uintptr) { err = syscall.SetsockoptInt(int(fd), level, option, value) })
	return errors.Join(controlErr, err)
}
