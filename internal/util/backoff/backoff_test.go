// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"testing"
	"time"
)

func TestExponentialDoublesAndStaysAtTheLimit(t *testing.T) {
	b := Exponential(time.Second, 10*time.Second)
	for i, want := range []time.Duration{1, 2, 4, 8, 10, 10, 10} {
		if got := b.Step(); got != want*time.Second {
			t.Errorf("delay %d is %v, want %v", i, got, want*time.Second)
		}
	}
}
