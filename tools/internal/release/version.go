// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	number     = `(0|[1-9][0-9]*)`
	prerelease = `(` + number + `|[0-9]*[A-Za-z-][0-9A-Za-z-]*)`
)

// semVer matches a SemVer 2 version with an optional "v".
var semVer = regexp.MustCompile(`^v?` + number + `\.` + number + `\.` + number +
	`(-` + prerelease + `(\.` + prerelease + `)*)?(\+[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)

// Version checks a requested version. If that is empty, it returns the DefaultVersion.
func Version(ctx context.Context, dir, requested string) (string, error) {
	if requested != "" {
		if !semVer.MatchString(requested) {
			return "", fmt.Errorf("VERSION %q is not a semantic version, which a chart needs: set one such as 1.2.3, or omit VERSION", requested)
		}
		return requested, nil
	}
	return DefaultVersion(ctx, dir)
}

// DefaultVersion returns the version of the source tree in dir, as the Makefile derives it: with the commit, if git reports one.
func DefaultVersion(ctx context.Context, dir string) (string, error) {
	version, err := readVersion(dir)
	if err != nil {
		return "", err
	}
	describe := exec.CommandContext(ctx, "git", "-C", dir, "describe", "--always", "--dirty", "--abbrev=8", "--exclude=*")
	if commit, err := describe.Output(); err == nil {
		version += "-g" + strings.TrimSpace(string(commit)) // the "g" keeps a hash of digits from having a leading zero
	}
	return version, nil
}

// CheckTag returns an error unless the git tag names the version of the source tree in dir, or a prerelease of that version.
func CheckTag(dir, tag string) error {
	version, err := readVersion(dir)
	if err != nil {
		return err
	}
	matches := tag == "v"+version || strings.HasPrefix(tag, "v"+version+"-")
	if !matches || !semVer.MatchString(tag) {
		return fmt.Errorf("the tag %q does not match %s: it must be v%s, or a prerelease such as v%[3]s-rc.1", tag, versionFile, version)
	}
	return nil
}

const versionFile = "internal/version/VERSION"

func readVersion(dir string) (string, error) {
	data, err := os.ReadFile(filepath.Join(dir, versionFile))
	if err != nil {
		return "", fmt.Errorf("reading the version of the source tree: %w", err)
	}
	return strings.TrimSpace(string(data)), nil
}

// bare returns a version without its "v", as charts and file names have it.
func bare(version string) string { return strings.TrimPrefix(version, "v") }
