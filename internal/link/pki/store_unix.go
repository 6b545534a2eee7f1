// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build unix

package pki

import (
	"io/fs"
	"os"
	"syscall"
)

// chownLike gives a file the owner in info.
func chownLike(root *os.Root, name string, info fs.FileInfo) error {
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || int(owner.Uid) == os.Geteuid() {
		return nil
	}
	return root.Chown(name, int(owner.Uid), int(owner.Gid))
}
