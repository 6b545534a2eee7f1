// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cachedir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLinkReplacesStaleSymlink(t *testing.T) {
	cache := t.TempDir()
	bin := filepath.Join(cache, "bin", "set")
	for _, version := range []string{"v1", "v2", "v2"} {
		binary := filepath.Join(cache, "parts", "hello", version, "hello")
		if err := os.MkdirAll(filepath.Dir(binary), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(binary, []byte(version), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := Link(bin, binary); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(filepath.Join(bin, "hello")); err != nil || string(got) != version {
			t.Errorf("the link leads to %q, %v, want %q", got, err, version)
		}
	}
	if entries, err := os.ReadDir(bin); err != nil || len(entries) != 1 {
		t.Errorf("links %v, %v, want one", entries, err)
	}
}
