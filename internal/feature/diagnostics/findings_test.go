// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package diagnostics

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFormatFindings(t *testing.T) {
	granted := Finding{Check: "rights", Status: "ok", Message: "u can get nodes"}
	for name, tc := range map[string]struct {
		findings           []Finding
		overview, problems []string
	}{
		"no findings":            {},
		"one granted permission": {findings: []Finding{granted}, overview: []string{"ok       rights        u can get nodes"}},
		"every status": {
			findings: []Finding{
				{Check: "link", Status: "failed", Message: "first\nsecond", Remedy: "start the host"},
				{Check: "clock", Status: "skipped", Message: "the host is unreachable"},
				{Check: "api", Status: "ok", Message: "authenticated as u"},
				granted,
				{Check: "rights", Status: "failed", Message: "u cannot list pods", Remedy: "grant it"},
				granted,
				{Check: "rights", Status: "warning", Message: "u cannot list nodes"},
				{Check: "platform", Status: "ok", Message: "kind"},
				{Check: "future", Status: "new", Message: "from a later release"},
				granted,
			},
			overview: []string{
				"ok       api           authenticated as u",
				"ok       rights        3 permission checks passed; -o json lists them",
				"ok       platform      kind",
				"skipped  clock         the host is unreachable",
				"new      future        from a later release",
			},
			problems: []string{
				"WARNING  rights        u cannot list nodes",
				"FAILED   link          first; second",
				"                       -> start the host",
				"FAILED   rights        u cannot list pods",
				"                       -> grant it",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			before := slices.Clone(tc.findings)
			overview, problems := FormatFindings(tc.findings)
			if d := cmp.Diff(tc.overview, overview) + cmp.Diff(tc.problems, problems); d != "" {
				t.Errorf("(-want +got):\n%s", d)
			}
			if !slices.Equal(before, tc.findings) {
				t.Errorf("the findings changed to %v", tc.findings)
			}
		})
	}
}
