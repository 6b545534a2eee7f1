// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package host

import (
	"testing"

	"github.com/tombolo-dev/tombolo/test/framework"
)

// forEachRelease runs test in a parallel subtest for each version, with the binary of that release.
func forEachRelease(t *testing.T, versions []string, test func(t *testing.T, old string)) {
	t.Helper()
	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			test(t, framework.RequireRelease(t, version))
		})
	}
}
