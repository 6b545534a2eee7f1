// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestPlanDependsOnlyOnTheSeed(t *testing.T) {
	first := plan(1, time.Hour)
	if !reflect.DeepEqual(first, plan(1, time.Hour)) {
		t.Error("one seed gives two plans")
	}
	if reflect.DeepEqual(first, plan(2, time.Hour)) {
		t.Error("two seeds give one plan")
	}
}

func TestPlanOfTwentyMinutesHasEveryFault(t *testing.T) {
	const duration = 20 * time.Minute
	for seed := range uint64(100) {
		counts := map[card]int{}
		for _, lane := range plan(seed, duration) {
			var free time.Duration
			for _, f := range lane {
				c := card{kind: f.kind, role: f.role}
				counts[c]++
				if f.at < free || f.at+f.length > duration {
					t.Errorf("seed %d: %+v overlaps its predecessor or the end", seed, f)
				}
				if c.restarts() && f.at >= duration*2/3 {
					t.Errorf("seed %d: %+v restarts a process in the last third", seed, f)
				}
				free = f.at + f.length
			}
		}
		for _, c := range append(deck(), card{kind: faultRollback}) {
			if counts[card{kind: c.kind, role: c.role}] == 0 {
				t.Errorf("seed %d: the plan lacks %s %s", seed, c.kind, c.role)
			}
		}
	}
}

func TestPlanKeepsFaultsThatMovePodsApart(t *testing.T) {
	stays := func(f fault) bool { return !card{kind: f.kind}.movesPods() }
	for seed := range uint64(100) {
		lanes := plan(seed, 20*time.Minute)
		moving := slices.DeleteFunc(slices.Concat(lanes[:]...), stays)
		if len(moving) < 2 {
			t.Errorf("seed %d: only %d faults move pods", seed, len(moving))
		}
		for i, a := range moving {
			for _, b := range moving[:i] {
				if a.at < b.at+b.length && b.at < a.at+a.length {
					t.Errorf("seed %d: %+v overlaps %+v", seed, a, b)
				}
			}
		}
	}
}

func TestEachRunBlocksAHost(t *testing.T) {
	hosts := map[int]bool{}
	for _, duration := range []time.Duration{time.Minute, 20 * time.Minute} {
		for seed := range uint64(10) {
			f := planBlock(seed, duration)
			if f.length <= 0 || f.at+f.length > duration {
				t.Errorf("seed %d: %+v is not a part of %s", seed, f, duration)
			}
			hosts[f.choice] = true
		}
	}
	if len(hosts) != poolSize {
		t.Errorf("the seeds block the hosts %v, want each of %d", hosts, poolSize)
	}
}
