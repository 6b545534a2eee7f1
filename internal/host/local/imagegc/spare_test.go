// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package imagegc

import (
	"slices"
	"testing"
	"time"
)

func TestSparedImageGoesLastAndOnlyUnderPressure(t *testing.T) {
	for name, c := range map[string]struct {
		other uint64
		all   bool
		after time.Duration
		want  []string
	}{
		"other images free enough":      {other: 760, after: time.Hour, want: []string{"old"}},
		"the node reclaims all images":  {other: 100, all: true, after: time.Hour, want: []string{"old"}},
		"the disk stays under pressure": {other: 800, after: time.Hour, want: []string{"old", "new"}},
		"a day has passed":              {other: 760, after: spareTime, want: []string{"new", "old"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDisk(c.other, "new", "old")
			if err := d.collector.Spare(t.Context(), []string{"new", "unknown"}); err != nil {
				t.Fatal(err)
			}
			d.clock.Step(c.after)
			if err := d.collector.Collect(t.Context(), c.all); err != nil || !slices.Equal(d.removed, c.want) {
				t.Errorf("the collector removed %v with the error %v, want %v", d.removed, err, c.want)
			}
		})
	}
}
