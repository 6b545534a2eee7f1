// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestSmokeListNamesExistingTests keeps a renamed test from silently leaving make test.
func TestSmokeListNamesExistingTests(t *testing.T) {
	files, err := filepath.Glob("*_test.go")
	must(t, err)
	var source strings.Builder
	for _, file := range append(files, "../demo/demo_test.go") {
		text, err := os.ReadFile(file)
		must(t, err)
		source.Write(text)
	}
	list, err := os.ReadFile("smoke.txt")
	must(t, err)
	for line := range strings.Lines(string(list)) {
		name := strings.TrimSuffix(line, "\n")
		if !strings.HasPrefix(name, "#") && !strings.Contains(source.String(), "\nfunc "+name+"(") {
			t.Errorf("smoke.txt names %q, which is not a test", name)
		}
	}
}
