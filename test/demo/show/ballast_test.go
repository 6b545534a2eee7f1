// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package show

import "testing"

func TestBallastLeavesRoomForTwoReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		allocatable string
		requests    []string
		want        int64
		fails       bool
	}{
		"a small node":  {allocatable: "2", requests: []string{"1", "425m"}, want: 325},
		"a large node":  {allocatable: "64", requests: []string{"750m"}, want: 63000},
		"just the room": {allocatable: "1", requests: []string{"750m"}},
		"a full node":   {allocatable: "1", requests: []string{"950m"}, fails: true},
	} {
		if got, err := ballastMillis(c.allocatable, c.requests); got != c.want || (err != nil) != c.fails {
			t.Errorf("%s: got %d and the error %v, want %d", name, got, err, c.want)
		}
	}
}
