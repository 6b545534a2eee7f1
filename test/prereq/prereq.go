// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package prereq decides what happens to a test whose prerequisite, such as helm or the git history, is missing.
package prereq

import (
	"os"
	"testing"
)

// Missing skips the test, so that a plain go test works on any machine. In CI (the variable CI is set) it fails the test instead,
// so that a broken set-up cannot pass.
func Missing(t testing.TB, reason error) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatalf("a prerequisite is missing in CI: %v", reason)
	}
	t.Skip(reason)
}
