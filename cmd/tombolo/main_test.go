// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/tombolo-dev/tombolo/internal/hostd/connholder"
)

// TestMain does as main: a test whose host starts a container has this program started as its heir, which must not run the tests again.
func TestMain(m *testing.M) {
	if os.Args[0] == connholder.Name {
		connholder.Main()
		return
	}
	os.Exit(m.Run())
}
