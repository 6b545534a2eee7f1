// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package yamlspace

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"sort"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/tombolo-dev/tombolo/internal/util/usertext"
)

// maxBytes is the size of the largest file that is diagnosed, because a diagnosis parses it up to 33 times.
const maxBytes = 256 << 10

// Diagnose returns a message with the position, the name and the remedy of a character or fence that causes a problem in data, or ""
// if it finds none. countProblems returns the number of problems in a file with valid YAML syntax, and must have no side effects.
func Diagnose(data []byte, countProblems func([]byte) int) string {
	data = usertext.Decode(data)
	if len(data) > maxBytes || !utf8.Valid(data) {
		return ""
	}
	if cause := diagnoseFence(data); cause != "" {
		return cause
	}
	suspects := findSuspects(data)
	if len(suspects) == 0 {
		return ""
	}
	var best *repair
	lowest := severity(data, countProblems)
	for _, r := range repairs {
		if s := severity(r.apply(data, suspects), countProblems); s < lowest {
			best = &r
			lowest = s
		}
	}
	if best == nil {
		return ""
	}
	// The cause is the first character that the repair cannot skip.
	i := sort.Search(len(suspects)-1, func(i int) bool {
		return severity(best.apply(data, suspects[i+1:]), countProblems) > lowest
	})
	return best.describe(data, suspects[i])
}

// severity orders files: a syntax error is worse than any other problems, and an early one is worse than a late one.
func severity(data []byte, countProblems func([]byte) int) int {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	for {
		err := decoder.Decode(&yaml.Node{})
		if errors.Is(err, io.EOF) {
			return countProblems(data)
		}
		if err != nil {
			line := 0
			_, _ = fmt.Sscanf(err.Error(), "yaml: line %d:", &line) // an error in the first line has no number
			return math.MaxInt - line
		}
	}
}

// A suspect is a character at a byte offset.
type suspect struct {
	char   rune
	offset int
}

// findSuspects returns the Unicode spaces, the invisible characters, and the tabs in indentation, which includes the dash of a list item.
func findSuspects(data []byte) (suspects []suspect) {
	inIndentation := true
	for offset, char := range string(data) {
		switch {
		case char == '\n':
			inIndentation = true
		case char == ' ', char == '-':
		case char == '\t' && inIndentation, unicode.In(char, unicode.Zs, unicode.Cf):
			suspects = append(suspects, suspect{char, offset})
		default:
			inIndentation = false
		}
	}
	return suspects
}

// A repair has the replacements for a tab and for a Unicode space. Every repair removes invisible characters.
type repair struct{ tab, space string }

// repairs covers the usual widths of a tab, and stray characters.
var repairs = []repair{{"  ", " "}, {"    ", " "}, {"        ", " "}, {"", " "}, {"", ""}}

func (r repair) replacement(char rune) string {
	switch {
	case char == '\t':
		return r.tab
	case unicode.Is(unicode.Zs, char):
		return r.space
	default:
		return ""
	}
}

// apply returns a copy of data with the suspects replaced.
func (r repair) apply(data []byte, suspects []suspect) (out []byte) {
	next := 0
	for _, s := range suspects {
		out = append(out, data[next:s.offset]...)
		out = append(out, r.replacement(s.char)...)
		next = s.offset + utf8.RuneLen(s.char)
	}
	return append(out, data[next:]...)
}

func (r repair) describe(data []byte, s suspect) string {
	before := data[:s.offset]
	line := 1 + bytes.Count(before, []byte("\n"))
	column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
	remedy := "replace it with an ordinary space"
	switch {
	case r.replacement(s.char) == "":
		remedy = "remove it"
	case s.char == '\t':
		remedy = "indent with spaces"
	}
	return fmt.Sprintf("line %d, column %d: unexpected %s (%U): %s", line, column, name(s.char), s.char, remedy)
}

func name(char rune) string {
	switch char {
	case '\t':
		return "tab"
	case '\u00a0', '\u202f':
		return "non-breaking space"
	case '\u200b':
		return "zero-width space"
	case '\ufeff':
		return "byte order mark"
	}
	if unicode.Is(unicode.Zs, char) {
		return "Unicode space"
	}
	return "invisible character"
}
