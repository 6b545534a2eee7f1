// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"os"
	"path/filepath"
	"sync"
)

// repositoryRoot is the closest directory above the working directory that has a go.mod.
var repositoryRoot = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	for ; err == nil && dir != "/"; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	panic("the working directory is not in Tombolo's repository")
})

// RepositoryPath returns the absolute path of a file in the repository.
func RepositoryPath(elements ...string) string {
	return filepath.Join(repositoryRoot(), filepath.Join(elements...))
}

// ChartPath is the directory of the Helm chart.
func ChartPath() string { return RepositoryPath("charts", "tombolo") }

// OutputPath returns the path of a file among the artifacts and the results of the suites.
func OutputPath(elements ...string) string {
	return RepositoryPath("bin", "e2e", filepath.Join(elements...))
}
