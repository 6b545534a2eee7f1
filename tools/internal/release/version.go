// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package release

import (
	"context"
	"fmt"
	"os/exec"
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

// Version checks a requested version. If that is empty, it derives one from the git repository in dir.
func Version(ctx context.Context, dir, requested string) (string, error) {
	if requested != "" {
		if !semVer.MatchString(requested) {
			return "", fmt.Errorf("VERSION %q is not a semantic version, which a chart needs: set one such as 0.1.0, or omit VERSION", requested)
		}
		return requested, nil
	}
	described, err := exec.CommandContext(ctx, "git", "-C", dir, "describe", "--tags", "--match", "v[0-9]*.*.*", "--always", "--dirty").Output()
	if err != nil {
		return "", fmt.Errorf("deriving the version from git (or set VERSION): %w", err)
	}
	return versionOf(strings.TrimSpace(string(described))), nil
}

var notInIdentifier = regexp.MustCompile(`[^0-9A-Za-z-]`)

// versionOf turns the output of git describe into a semantic version. The "g" keeps a hash of digits from having a leading zero.
func versionOf(described string) string {
	if semVer.MatchString(described) {
		return described
	}
	return "0.0.0-g" + notInIdentifier.ReplaceAllString(described, "-")
}

// bare returns a version without its "v", as charts and file names have it.
func bare(version string) string { return strings.TrimPrefix(version, "v") }
