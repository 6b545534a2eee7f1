// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"io/fs"
	"os"
)

// chownLike changes nothing, because a file on Windows inherits its access rules from its directory.
func chownLike(*os.Root, string, fs.FileInfo) error { return nil }
