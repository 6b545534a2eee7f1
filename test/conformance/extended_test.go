// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
)

func TestOnlyAnUnlistedFailureFailsTheExtendedGroup(t *testing.T) {
	known := map[string]string{"listed": "its reason", "repaired": "an outdated reason"}
	results := Results{"listed": {Outcome: Failed}, "repaired": {Outcome: Passed}, "passes": {Outcome: Passed}}
	var out strings.Builder
	if err := checkDifferences(&out, results, known); err != nil {
		t.Errorf("the listed failure causes %v", err)
	}
	for _, want := range []string{"its reason", "an outdated reason"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &out)
		}
	}

	results["regression"] = Result{Outcome: Failed, Why: "its error"}
	if err := checkDifferences(&out, results, known); err == nil || !strings.Contains(out.String(), "its error") {
		t.Errorf("the unlisted failure causes %v, with the report:\n%s", err, &out)
	}
}
