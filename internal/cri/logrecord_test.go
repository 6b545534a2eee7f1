// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import "testing"

func TestParseLogRecord(t *testing.T) {
	const at = "2026-05-01T12:00:00.5+02:00 "
	for line, want := range map[string]string{
		at + "stdout F one two\n":    "stdout one two\n",
		at + "stderr P begins\n":     "stderr begins",
		at + "stderr P:new begins\n": "stderr begins",
		at + "stdout F \n":           "stdout \n",
		at + "stdout F cut off":      "stdout cut off",
		at + "stdout F\n":            "",
		at + "stdlog F x\n":          "",
		"yesterday stdout F x\n":     "",
		"\n":                         "",
	} {
		_, stream, text, ok := ParseLogRecord([]byte(line))
		if got := string(stream) + " " + string(text); ok != (want != "") || ok && got != want {
			t.Errorf("%q: %q, %t, want %q", line, got, ok, want)
		}
	}
}
