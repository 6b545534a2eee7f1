// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package scenario

import "testing"

// TestFaultInOnePodDelaysNoOther checks I6.
func TestFaultInOnePodDelaysNoOther(t *testing.T) {
	histories := uint64(40)
	if testing.Short() || raceDetector {
		histories = 10
	}
	for n := range histories {
		seed := shuffleSeed(n) >> 16
		if r := checkIsolation(t, seed, runOptions{}); len(r.Violations) > 0 {
			t.Fatalf("seed %d breaks an invariant: %v\n%s", seed, r.Violations, r.Trace)
		}
	}
}
