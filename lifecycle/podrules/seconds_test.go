// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"math"
	"testing"
	"time"
)

func TestSecondsAreNeverNegative(t *testing.T) {
	for n, want := range map[int64]time.Duration{0: 0, 30: 30 * time.Second, 9_999_999_999: maxDuration, math.MaxInt64: maxDuration} {
		if got := Seconds(n); got != want {
			t.Errorf("%d: %s, want %s", n, got, want)
		}
	}
}

func TestLinkLossStartsAtLastActivity(t *testing.T) {
	callStart := time.Unix(1000, 0)
	now := callStart.Add(20 * time.Second)
	at := func(after time.Duration) func() time.Time { return func() time.Time { return callStart.Add(after) } }
	for name, tt := range map[string]struct {
		lastSeen func() time.Time
		want     time.Duration
	}{
		"unknown": {nil, 20 * time.Second}, "before the call": {at(-time.Hour), 0}, "in the call": {at(6 * time.Second), 6 * time.Second},
		"since": {at(time.Minute), 20 * time.Second},
	} {
		if got := LostSince(callStart, now, tt.lastSeen).Sub(callStart); got != tt.want {
			t.Errorf("%s: %s after the call started, want %s", name, got, tt.want)
		}
	}
}
