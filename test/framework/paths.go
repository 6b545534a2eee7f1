// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"path/filepath"

	"github.com/tombolo-dev/tombolo/test/repo"
)

// ChartPath is the directory of the Helm chart.
func ChartPath() string { return repo.Path("charts", "tombolo") }

// OutputPath returns the path of a file among the artifacts and the results of the suites.
func OutputPath(elements ...string) string {
	return repo.Path("bin", "e2e", filepath.Join(elements...))
}
