// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"testing"
)

func openRoot(t *testing.T) *os.Root {
	t.Helper()
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	return root
}

func TestWriteReplacesTheFileAndAStaleTemporaryFile(t *testing.T) {
	root := openRoot(t)
	if err := errors.Join(root.WriteFile("f", []byte("old"), 0o644), root.WriteFile(".f", []byte("left by a crash"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := Write(root, "f", ".f", []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := root.ReadFile("f"); err != nil || string(got) != "new" {
		t.Errorf("content is %q, %v; want new", got, err)
	}
	if info, err := root.Stat("f"); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("file is %v, %v; want mode 0600", info, err)
	}
	if _, err := root.Stat(".f"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the temporary file remains: %v", err)
	}
}

func TestFailedWriteRemovesTheTemporaryFile(t *testing.T) {
	root := openRoot(t)
	if err := root.MkdirAll("f/occupied", 0o700); err != nil {
		t.Fatal(err)
	}
	if err := Write(root, "f", ".f", []byte("new"), 0o600); err == nil {
		t.Fatal("Write replaced a directory")
	}
	if _, err := root.Stat(".f"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the temporary file remains: %v", err)
	}
}
