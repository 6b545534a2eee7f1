// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package safetext

import "testing"

func TestEscapeShowsControlCharacters(t *testing.T) {
	for text, want := range map[string]string{
		`plain "text" \ é…`: `plain "text" \ é…`, "a\nb\r\t": `a\nb\r\t`, "\x1b[2J": `\x1b[2J`, "\u009b\u202e": `\u009b\u202e`, "\xff\x00": `\xff\x00`,
	} {
		if got := Escape(text); got != want {
			t.Errorf("Escape(%q) = %q, want %q", text, got, want)
		}
	}
}
