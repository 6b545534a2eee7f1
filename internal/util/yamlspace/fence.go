// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package yamlspace

import (
	"bytes"
	"fmt"
	"regexp"
)

// maxFences is how many candidates are checked, because each check parses the file twice.
const maxFences = 4

var fence = regexp.MustCompile("(?m)^[ \t]*```.*")

// diagnoseFence names the first Markdown fence at which the syntax of data becomes invalid. One in a block scalar is valid.
func diagnoseFence(data []byte) string {
	valid := func(data []byte) bool { return severity(data, func([]byte) int { return 0 }) == 0 }
	for _, at := range fence.FindAllIndex(data, maxFences) {
		before := data[:at[0]]
		if valid(before) && !valid(data[:at[1]]) {
			line := 1 + bytes.Count(before, []byte("\n"))
			return fmt.Sprintf("line %d: unexpected Markdown code fence (```): remove the fences, and keep only the YAML between them", line)
		}
	}
	return ""
}
