// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"regexp"
	"strings"
)

// ellipsis stands for omitted words or, on its own line, for omitted lines.
const ellipsis = "…"

// ShowsOutput reports whether an example shows what a command has printed. The spacing may differ, and so may each word with a digit,
// such as a version, a time or an address.
func ShowsOutput(example, printed string) bool {
	var pattern strings.Builder
	for line := range strings.Lines(example) {
		pattern.WriteString(linePattern(line))
	}
	return regexp.MustCompile("^" + pattern.String() + "$").MatchString(printed)
}

func linePattern(line string) string {
	if strings.TrimSpace(line) == ellipsis {
		return `(.*\n)*`
	}
	words := strings.Fields(line)
	for i, word := range words {
		switch {
		case word == ellipsis:
			words[i] = `.+`
		case strings.ContainsAny(word, "0123456789"):
			words[i] = `\S+`
		default:
			words[i] = regexp.QuoteMeta(word)
		}
	}
	return ` *` + strings.Join(words, ` +`) + `\n`
}
