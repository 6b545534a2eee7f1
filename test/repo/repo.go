// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package repo

import (
	"os"
	"path/filepath"
	"sync"
)

// root is the closest directory above the working directory that has a go.mod.
var root = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	for ; err == nil && dir != "/"; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	panic("the working directory is not in Tombolo's repository")
})

// Path returns the absolute path of a file in the repository.
func Path(elements ...string) string {
	return filepath.Join(root(), filepath.Join(elements...))
}
