// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Stamp is the build information that is linked into a binary.
type Stamp struct {
	Version, Commit string
	Created         time.Time
}

// NewStamp returns the Stamp of the repository in dir. Its time is $SOURCE_DATE_EPOCH or else that of the last commit, so that the
// same sources yield the same image. Commit is empty outside of a repository.
func NewStamp(ctx context.Context, dir, version string) (Stamp, error) {
	text := os.Getenv("SOURCE_DATE_EPOCH")
	if text == "" {
		data, err := exec.CommandContext(ctx, "git", "-C", dir, "log", "-1", "--format=%ct").Output()
		if err != nil {
			return Stamp{}, fmt.Errorf("reading the time of the last commit from git (or set SOURCE_DATE_EPOCH): %w", err)
		}
		text = strings.TrimSpace(string(data))
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return Stamp{}, fmt.Errorf("SOURCE_DATE_EPOCH %q: must be seconds since 1970", text)
	}
	stamp := Stamp{Version: version, Created: time.Unix(seconds, 0)}
	if data, err := exec.CommandContext(ctx, "git", "-C", dir, "rev-parse", "HEAD").Output(); err == nil {
		stamp.Commit = strings.TrimSpace(string(data))
	}
	return stamp, nil
}

// Tag returns the image tag of the version. A tag cannot contain "+".
func (s Stamp) Tag() string { return strings.ReplaceAll(s.Version, "+", "_") }

// Compile returns the binary of a command of the repository in dir, built as in the Dockerfile.
func Compile(ctx context.Context, dir, command, goos, arch string, s Stamp) ([]byte, error) {
	work, err := os.MkdirTemp("", "tombolo-build-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	file := filepath.Join(work, command)
	stamps := fmt.Sprintf("-s -w -X main.version=%s -X main.commit=%s -X main.date=%s", s.Version, s.Commit, s.Created.UTC().Format(time.RFC3339))
	cmd := exec.CommandContext(ctx, "go", "build", "-tags=grpcnotrace", "-trimpath", "-buildvcs=false", "-ldflags", stamps, "-o", file, "./cmd/"+command)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+arch)
	if text, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("building %s for %s/%s: %w\n%s", command, goos, arch, err, text)
	}
	return os.ReadFile(file)
}

// Build returns the tombolo binaries for an image, by architecture.
func Build(ctx context.Context, dir string, archs []string, s Stamp) (programs map[string][]byte, err error) {
	programs = map[string][]byte{}
	for _, arch := range archs {
		if programs[arch], err = Compile(ctx, dir, "tombolo", "linux", arch, s); err != nil {
			return nil, err
		}
	}
	return programs, nil
}
