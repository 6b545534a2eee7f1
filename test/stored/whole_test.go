// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package stored

import "testing"

func TestLosses(t *testing.T) {
	f := &Fixture{T: t}
	const stored = `{"a": {"b": 9007199254740993}, "list": ["x"], "off": false, "zero": 0, "none": null}`
	for read, want := range map[string][]string{
		stored: nil,
		`{"a": {"b": 9007199254740993, "added": 1}, "list": ["x"]}`: nil,
		`{"list": ["x"]}`: {".a.b is <nil>, want 9007199254740993"},
		`{"a": {"b": 9007199254740992}, "list": ["y"], "off": true}`: {
			".a.b is 9007199254740992, want 9007199254740993", ".list[0] is y, want x", ".off is true, want false",
		},
		`{"a": {"b": 9007199254740993}}`: {".list has 0 items, want 1"},
	} {
		f.Equal(read, losses("", f.decode([]byte(stored)), f.decode([]byte(read))), want)
	}
}
