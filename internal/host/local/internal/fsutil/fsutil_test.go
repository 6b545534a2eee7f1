// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package fsutil

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// names returns the names in a directory.
func names(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	out := make([]string, 0, len(entries))
	for _, e := range entries {
		out = append(out, e.Name())
	}
	return out
}

func TestRemoveAllRemovesOnlyItsTree(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	put(t, filepath.Join(outside, "keep"), "x")
	for n := range 3000 { // more than are read at once
		put(t, filepath.Join(dir, "gone", fmt.Sprintf("directory-with-a-long-name-%d", n%50), fmt.Sprint(n)), "")
		put(t, filepath.Join(dir, "gone", fmt.Sprintf("file-with-a-long-name-%d", n)), "")
	}
	if err := errors.Join(os.Symlink(outside, filepath.Join(dir, "gone", "link")), os.Symlink(outside, filepath.Join(dir, "link"))); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := RemoveAll(ended, root, "gone"); !errors.Is(err, context.Canceled) {
		t.Errorf("without time: %v", err)
	}
	for _, path := range []string{"gone", "link", "missing"} {
		if err := RemoveAll(t.Context(), root, path); err != nil {
			t.Error(err)
		}
	}
	if left := append(names(t, dir), names(t, outside)...); len(left) != 1 || left[0] != "keep" {
		t.Errorf("left: %q", left)
	}
}

func FuzzBelow(f *testing.F) {
	for _, seed := range []string{"/logs/a", "/logs/../a", "/logs", "/logsx", "", "/logs/\x00", "/logs//a/./b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, path string) {
		rel, ok := Below("/logs", path)
		if !ok {
			return
		}
		if joined := filepath.Join("/logs", rel); !strings.HasPrefix(joined, "/logs/") || joined != filepath.Clean(path) {
			t.Errorf("%q is %q below /logs", path, rel)
		}
	})
}
