// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package docs

import "testing"

func TestExampleMayOmitOnlyWhatItMarks(t *testing.T) {
	const printed = "NAME   RTT\nedge-0 2.0ms\n\nok     link (up)\nok     clock is right\n"
	for example, want := range map[string]bool{
		printed:                          true,
		"NAME RTT\nedge-1 9ms\n…\n":      true,
		"…\nok link (up)\nok … right\n":  true,
		"NAME RTT\nedge-0 2.0ms\n":       false,
		"NAME\n…\n":                      false,
		"…\nok link (down)\n…\n":         false,
		"…\nok clock …\nok link (up)\n":  false,
		"NAME RTT\nok link (up)\nok …\n": false,
	} {
		if got := ShowsOutput(example, printed); got != want {
			t.Errorf("the example %q shows the output: %t, want %t", example, got, want)
		}
	}
}
