// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package version

import (
	_ "embed"
	"strings"
)

//go:embed VERSION
var file string

// Number returns the semantic version without a leading "v", as charts and image tags have it.
func Number() string { return strings.TrimSpace(file) }
