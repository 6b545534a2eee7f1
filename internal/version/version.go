// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package version

import (
	_ "embed"
	"regexp"
	"runtime/debug"
	"strings"

	utilversion "k8s.io/apimachinery/pkg/util/version"
)

//go:embed VERSION
var file string

// Number returns the semantic version without a leading "v", as charts and image tags have it.
func Number() string { return strings.TrimSpace(file) }

// OldestHost is the oldest release of a host on which a node runs pods: the one before Number.
const OldestHost = "0.11"

// SupportsHost reports whether a host's release is OldestHost or later.
func SupportsHost(release string) bool {
	parsed, err := utilversion.ParseGeneric(release)
	return err == nil && parsed.AtLeast(utilversion.MustParseGeneric(OldestHost))
}

// pseudoVersion matches the end of the version that Go derives for an untagged commit (https://go.dev/ref/mod#pseudo-versions).
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{8})[0-9a-f]{4}(\+dirty)?$`)

// Default returns the version of a binary for which the linker has set none. info may be nil. An untagged build names its commit, as
// with make, because a failed host upgrade halts the rollout until the version changes.
func Default(info *debug.BuildInfo) string {
	if info == nil || info.Main.Version == "" || info.Main.Version == "(devel)" {
		return Number()
	}
	if match := pseudoVersion.FindStringSubmatch(info.Main.Version); match != nil {
		return Number() + "-g" + match[1] + strings.ReplaceAll(match[2], "+", "-")
	}
	return info.Main.Version
}
