// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package yamlspace

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func countProblems(data []byte) int {
	var file struct {
		Name string
		Port int
		List []string
		Map  map[string]int
	}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	if problems, ok := errors.AsType[*yaml.TypeError](decoder.Decode(&file)); ok {
		return len(problems.Errors)
	}
	return 0
}

func TestDiagnose(t *testing.T) {
	const (
		tab    = ": unexpected tab (U+0009): indent with spaces"
		nbsp   = ": unexpected non-breaking space (U+00A0): replace it with an ordinary space"
		fenced = ": unexpected Markdown code fence (```): remove the fences, and keep only the YAML between them"
		// innocent is two valid lines.
		innocent = "\ufeff# a\u00a0b\tc\nname:\ta\u00a0b\tc\u200d\n"
	)
	for _, tc := range []struct{ name, file, want string }{
		{"tab as indentation", "map:\n\ta: 1\n\tb: 2\n", "line 2, column 1" + tab},
		{"tab among four spaces", "map:\n    a: 1\n\tb: 2\n", "line 3, column 1" + tab},
		{"tab after a dash", "list:\n-\ta\n", "line 2, column 2" + tab},
		{"tab with CRLF", "map:\r\n\ta: 1\r\n", "line 2, column 1" + tab},
		{"tab before another syntax error", "map:\n\ta: 1\nname: a: b\n", "line 2, column 1" + tab},
		{"stray tab", "name: a\n\tport: 1\n", "line 2, column 1: unexpected tab (U+0009): remove it"},
		{"NBSP after the first key", "name:\u00a0a\nport: 1\n", "line 1, column 6" + nbsp},
		{"NBSP after every key", "name:\u00a0a\nport:\u00a01\n", "line 1, column 6" + nbsp},
		{"NBSP as indentation", "map:\n\u00a0\u00a0a: 1\n", "line 2, column 1" + nbsp},
		{"NBSP after a dash", "list:\n  -\u00a0a\n", "line 2, column 4" + nbsp},
		{"NBSP after a number", "port: 1\u00a0\n", "line 1, column 8" + nbsp},
		{"NBSP and an unknown key", "other: 1\nport: 1\u00a0\n", "line 2, column 8" + nbsp},
		{"NBSP among innocent ones", innocent + "port:\u00a01 # a\u00a0b\n", "line 3, column 6" + nbsp},
		{"stray NBSP", "name: a\n\u00a0port: 1\n", "line 2, column 1: unexpected non-breaking space (U+00A0): remove it"},
		{"ideographic space", "port:\u30001\n", "line 1, column 6: unexpected Unicode space (U+3000): replace it with an ordinary space"},
		{"zero-width space", "port\u200b: 1\n", "line 1, column 5: unexpected zero-width space (U+200B): remove it"},
		{"soft hyphen", "po\u00adrt: 1\n", "line 1, column 3: unexpected invisible character (U+00AD): remove it"},
		{"both fences", "```yaml\nport: 1\n```\n", "line 1" + fenced},
		{"fence after a byte order mark, with CRLF", "\ufeff```\r\nport: 1\r\n```\r\n", "line 1" + fenced},
		{"closing fence after one in a block scalar", "name: |\n  ```\n```", "line 3" + fenced},
		{"fence in a block scalar", "name: |\n  ```\nlist: [a\n", ""},
		{"valid file", innocent, ""},
		{"unrelated syntax error", innocent + "list: [a\n", ""},
		{"unrelated unknown key", innocent + "other: a\u00a0b\n", ""},
		{"value that is wrong anyway", "port: a\u00a0b\n", ""},
		{"block scalar", "name: |\n  a\n  \tb\n  \u00a0c\nport: x\n", ""},
		{"tabs in JSON", "{\n\t\"port\": \"x\"\n}\n", ""},
		{"invalid UTF-8", "map:\n\t\xff", ""},
		{"large file", "map:\n\ta: 1\n" + strings.Repeat("\n", maxBytes), ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := Diagnose([]byte(tc.file), countProblems); got != tc.want {
				t.Errorf("Diagnose returned %q, want %q", got, tc.want)
			}
		})
	}
}
