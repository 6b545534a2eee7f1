// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// Open returns both ends of a pseudo-terminal, which the test's end closes. What is written to keyboard is the input of terminal.
func Open(tb testing.TB) (keyboard, terminal *os.File) {
	tb.Helper()
	keyboard = open(tb, "/dev/ptmx")
	if err := unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		tb.Fatalf("unlocking the pseudo-terminal: %v", err)
	}
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	if err != nil {
		tb.Fatalf("getting the pseudo-terminal's number: %v", err)
	}
	return keyboard, open(tb, fmt.Sprint("/dev/pts/", number))
}

func open(tb testing.TB, path string) *os.File {
	tb.Helper()
	file, err := os.OpenFile(path, os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = file.Close() })
	return file
}
