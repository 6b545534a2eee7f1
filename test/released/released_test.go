// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package released

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// repository is a git repository created for one test.
type repository struct {
	*testing.T
	dir string
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	for _, variable := range os.Environ() { // a git hook that runs the tests must not redirect them to its own repository
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "GIT_") {
			t.Setenv(name, "")
			must(t, os.Unsetenv(name))
		}
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	r := &repository{T: t, dir: t.TempDir()}
	r.git("init", "-q")
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *repository) git(args ...string) string {
	r.Helper()
	out, err := git(r.Context(), r.dir, append([]string{"-c", "user.name=x", "-c", "user.email=x@example.com", "-c", "commit.gpgsign=false"}, args...)...)
	must(r.T, err)
	return out
}

// write writes a file.
func (r *repository) write(name, content string) {
	r.Helper()
	name = filepath.Join(r.dir, name)
	must(r.T, os.MkdirAll(filepath.Dir(name), 0o755))
	must(r.T, os.WriteFile(name, []byte(content), 0o644))
}

// commit writes a file and commits it.
func (r *repository) commit(name, content string) string {
	r.Helper()
	r.write(name, content)
	r.git("add", ".")
	r.git("commit", "-q", "-m", name)
	return r.git("rev-parse", "HEAD")
}

func TestBinaryIsBuiltFromReleasedCommit(t *testing.T) {
	r := newRepository(t)
	r.write("go.mod", "module example.com/tombolo\n\ngo 1.25\n")
	const program = "package main\n\nvar version string\n\nfunc main() { println(VERSION, version) }\n"
	first := r.commit("cmd/tombolo/main.go", strings.ReplaceAll(program, "VERSION", `"first"`))
	r.commit("cmd/tombolo/main.go", strings.ReplaceAll(program, "VERSION", `"second"`))
	cache := t.TempDir()
	binary, err := Build(t.Context(), r.dir, first, cache)
	must(t, err)
	out, err := exec.CommandContext(t.Context(), binary).CombinedOutput()
	must(t, err)
	if want := "first released-" + first + "\n"; string(out) != want {
		t.Errorf("it printed %q, want %q", out, want)
	}
	must(t, os.WriteFile(binary, []byte("kept"), 0o755))
	again, err := Build(t.Context(), r.dir, first, cache)
	must(t, err)
	if data, err := os.ReadFile(again); err != nil || string(data) != "kept" {
		t.Errorf("it was built again: %v", err)
	}
	if _, err := Build(t.Context(), r.dir, "0123456789", cache); !errors.Is(err, ErrNoHistory) {
		t.Errorf("building a missing commit returned %v, want ErrNoHistory", err)
	}
}
