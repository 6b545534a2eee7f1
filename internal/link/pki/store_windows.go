// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"io/fs"
	"os"
)

// flock reports no lock, because Windows cannot lock a directory.
func flock(*os.File) bool { return false }

// chownLike changes nothing, because a file on Windows inherits its access rules from its directory.
func chownLike(*os.Root, string, fs.FileInfo) error { return nil }
