// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"regexp"
	"slices"
)

// promQLToken matches a label list with its keyword, a range, a function name, a number, or a selector, which is the only capture.
var promQLToken = regexp.MustCompile(`\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)|\[[^\]]*\]|` +
	`\b(?:and|or|unless|bool|sum|min|max|avg|count|group)\b|\w+\(|\d[\w.]*|([A-Za-z_]\w*(?:\{[^}]*\})?)`)

// Selectors returns the series selectors in a PromQL expression, sorted and without duplicates. It covers the syntax that the
// rules and the dashboard use, and returns any keyword that it does not know as a selector.
func Selectors(expr string) (selectors []string) {
	for _, match := range promQLToken.FindAllStringSubmatch(expr, -1) {
		if match[1] != "" {
			selectors = append(selectors, match[1])
		}
	}
	slices.Sort(selectors)
	return slices.Compact(selectors)
}
