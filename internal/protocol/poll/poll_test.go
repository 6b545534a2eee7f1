// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package poll

import (
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestAlignShortensADelayToTheSchedule(t *testing.T) {
	const s = time.Second
	for _, tc := range []struct{ elapsed, delay, want time.Duration }{
		{0, 5 * s, 5 * s}, {s, 5 * s, 4 * s}, {9 * s, 10 * s, 6 * s}, {3 * s, 7 * s, 7 * s}, {4 * s, 2 * s, 2 * s},
	} {
		clk := clocktesting.NewFakeClock(time.Now())
		schedule := NewSchedule(clk)
		clk.Step(tc.elapsed)
		if got := schedule.Align(tc.delay); got != tc.want {
			t.Errorf("after %s, Align(%s) = %s, want %s", tc.elapsed, tc.delay, got, tc.want)
		}
	}
}

func TestZeroScheduleDelaysNothing(t *testing.T) {
	if got := (Schedule{}).Align(7 * time.Second); got != 7*time.Second || !(Schedule{}).Wait(t.Context()) {
		t.Errorf("Align returned %s, or Wait false", got)
	}
}
