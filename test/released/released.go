// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package released

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// ErrNoHistory is returned when git is missing or the checkout lacks the commit.
var ErrNoHistory = errors.New("the released commit is not in this checkout; use a full clone, or run git fetch --unshallow")

// unused is how long an unused binary stays in the cache.
const unused = 7 * 24 * time.Hour

// Build returns the path of the binary built from commit of the repository that contains dir. The binary is kept below cache.
func Build(ctx context.Context, dir, commit, cache string) (string, error) {
	folder := filepath.Join(cache, "released", commit+"-"+runtime.Version())
	binary := filepath.Join(folder, "tombolo")
	if now := time.Now(); os.Chtimes(folder, now, now) == nil && exists(binary) {
		return binary, nil
	}
	prune(filepath.Dir(folder))
	sources, err := os.MkdirTemp("", "tombolo-released-")
	if err != nil {
		return "", fmt.Errorf("building commit %s: %w", commit, err)
	}
	defer os.RemoveAll(sources)
	if err := Extract(ctx, dir, commit, sources); err != nil {
		return "", fmt.Errorf("reading commit %s: %w", commit, err)
	}
	built := filepath.Join(sources, "bin", "tombolo")
	// Packages that are identical in both versions come from the Go build cache, because -trimpath removes the directory from the cache
	// key.
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w -X main.version=released-"+commit, "-o", built, "./cmd/tombolo")
	cmd.Dir = sources
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building commit %s: %w\n%s", commit, err, out)
	}
	if err := store(built, binary); err != nil {
		return "", fmt.Errorf("keeping the binary of commit %s: %w", commit, err)
	}
	return binary, nil
}

// Extract writes the files of commit, of the repository that contains dir, to the directory to.
func Extract(ctx context.Context, dir, commit, to string) error {
	top, err := git(ctx, dir, "rev-parse", "--show-toplevel")
	if err == nil {
		_, err = git(ctx, top, "cat-file", "-e", commit+"^{commit}")
	}
	if err != nil {
		return errors.Join(ErrNoHistory, err)
	}
	archive := filepath.Join(to, "sources.tar")
	if _, err := git(ctx, top, "archive", "--format=tar", "--output="+archive, commit); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "tar", "-x", "-f", archive, "-C", to).CombinedOutput(); err != nil {
		return fmt.Errorf("unpacking: %w: %s", err, out)
	}
	return os.Remove(archive)
}

// store copies a file atomically.
func store(from, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	part := fmt.Sprintf("%s.%d", to, os.Getpid())
	if err := os.WriteFile(part, data, 0o755); err != nil {
		return err
	}
	return os.Rename(part, to)
}

// prune removes binaries that were not used for a long time. A running binary is unaffected.
func prune(folder string) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return // nothing was kept yet
	}
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > unused {
			_ = os.RemoveAll(filepath.Join(folder, e.Name()))
		}
	}
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// git runs a git command in a directory and returns its output.
func git(ctx context.Context, dir string, args ...string) (string, error) {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", dir}, args...)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(stdout.String()), nil
}
