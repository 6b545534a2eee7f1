// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package usertext

import "testing"

func TestDecode(t *testing.T) {
	for name, tc := range map[string]struct{ saved, want string }{
		"empty":            {"", ""},
		"one byte":         {"a", "a"},
		"UTF-8":            {"é\r\n", "é\r\n"},
		"UTF-8 with a BOM": {"\ufeffé\r\n", "é\r\n"},
		"UTF-16LE":         {"\xff\xfe\xe9\x00\r\x00\n\x00", "é\r\n"},
		"UTF-16BE":         {"\xfe\xff\x00\xe9\x00\r\x00\n", "é\r\n"},
		"truncated UTF-16": {"\xff\xfea\x00b", "a\ufffd"},
		"Latin-1":          {"caf\xe9", "caf\xe9"},
	} {
		if got := string(Decode([]byte(tc.saved))); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
