// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"strings"
	"testing"
)

func TestErrorsNameWhitespace(t *testing.T) {
	for _, tc := range []struct{ file, want string }{
		{"nodeLabels:\n\ta: b\n", "x.yaml, line 4, column 1: unexpected tab"},
		{"name:\u00a0a\nport: 1\n", "x.yaml, line 3, column 6: unexpected non-breaking space"},
		{"nodeLabels:\n\u00a0\u00a0a: b\n", "x.yaml, line 4, column 1: unexpected non-breaking space"},
		{"sudo: true\u00a0\n", "x.yaml, line 3, column 11: unexpected non-breaking space"},
		{"validity: 1h\u00a0\n", "x.yaml, line 3, column 13: unexpected non-breaking space"},
		{"name: a\u00a0b\nport: x\n", "x.yaml, line 4: port: must be an integer"},
	} {
		_, err := Parse("x.yaml", []byte(head+tc.file))
		if err == nil {
			_, _, err = apply(t, head+tc.file, nil)
		}
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("%q results in %v, want the prefix %q", tc.file, err, tc.want)
		}
	}
}

func TestApplyKeepsWhitespaceInValues(t *testing.T) {
	const name = "a\u00a0b\tc"
	got, _, err := apply(t, head+"name: "+name+" # d\u00a0e\n", nil)
	if err != nil || got.Name != name {
		t.Errorf("the name is %q, want %q: %v", got.Name, name, err)
	}
}
