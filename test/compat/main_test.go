// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/tombolo-dev/tombolo/test/prereq"
	"github.com/tombolo-dev/tombolo/test/released"
)

// currentTree is the root of the working tree.
const currentTree = "../.."

// releasedTree extracts the release and returns its root.
func releasedTree(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	must(t, released.Extract(t.Context(), currentTree, released.Last().Commit, dir))
	return dir
}

// productFiles parses the Go files of the product in tree, keyed by their relative paths.
func productFiles(t *testing.T, tree string) map[string]*ast.File {
	t.Helper()
	files := map[string]*ast.File{}
	must(t, fs.WalkDir(os.DirFS(tree), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains([]string{"test", "tools", ".git"}, name) {
			return fs.SkipDir
		}
		if err == nil && path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") {
			files[name], err = parser.ParseFile(token.NewFileSet(), path.Join(tree, name), nil, parser.SkipObjectResolution)
		}
		return err
	}))
	return files
}

// must stops the test on an error. A missing tool or git history counts as a missing prerequisite.
func must(t *testing.T, err error) {
	t.Helper()
	if errors.Is(err, released.ErrNoHistory) || errors.Is(err, exec.ErrNotFound) {
		prereq.Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// run runs a command in dir and returns its standard output.
func run(t *testing.T, dir, name string, args ...string) (string, error) {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("running %s: %w\n%s%s", name, err, out, &stderr)
	}
	return string(out), nil
}

func mustRun(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	out, err := run(t, dir, name, args...)
	must(t, err)
	return out
}
