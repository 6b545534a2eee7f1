// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/tombolo-dev/tombolo/lifecycle/evict"
)

const mi = 1 << 20

func amountOf(text string) evict.Amount { return evict.Amount{Quantity: resource.MustParse(text)} }

func TestTracker(t *testing.T) {
	type step struct {
		second, available int64
		condition, due    bool
	}
	hard := evict.Threshold{Signal: evict.MemoryAvailable, Value: amountOf("100")}
	soft, reclaim, percent := hard, hard, hard
	soft.GracePeriod, reclaim.MinReclaim, percent.Value = 20*time.Second, amountOf("50"), evict.Amount{Fraction: 0.25}
	for name, tc := range map[string]struct {
		threshold  evict.Threshold
		transition time.Duration
		steps      []step
	}{
		"hard":       {hard, 0, []step{{0, 100, false, false}, {5, 99, true, true}, {10, 100, false, false}}},
		"percentage": {percent, 0, []step{{0, 250, false, false}, {5, 249, true, true}}},
		"transition": {hard, time.Minute, []step{{0, 1, true, true}, {59, 500, true, false}, {60, 500, false, false}}},
		"soft":       {soft, 0, []step{{0, 1, true, false}, {19, 1, true, false}, {20, 1, true, true}}},
		"soft restarts after recovery": {soft, 0, []step{
			{0, 1, true, false}, {10, 500, false, false}, {15, 1, true, false}, {30, 1, true, false}, {35, 1, true, true},
		}},
		"soft restarts after an outage": {soft, 0, []step{{0, 1, true, false}, {600, 1, true, false}, {620, 1, true, true}}},
		"minimum reclaim":               {reclaim, 0, []step{{0, 120, false, false}, {5, 99, true, true}, {10, 149, true, true}, {15, 150, false, false}}},
	} {
		t.Run(name, func(t *testing.T) {
			tracker := NewTracker(&evict.Policy{Thresholds: []evict.Threshold{tc.threshold}, TransitionPeriod: tc.transition})
			for _, s := range tc.steps {
				now := time.Unix(1e9+s.second, 0)
				tracker.Observe(Readings{evict.MemoryAvailable: {Available: s.available, Capacity: 1000}}, now)
				_, due := tracker.Due(v1.NodeMemoryPressure, now)
				if condition := slices.Contains(tracker.Conditions(now), v1.NodeMemoryPressure); condition != s.condition || due != s.due {
					t.Errorf("at %d s: condition %t and due %t, want %t and %t", s.second, condition, due, s.condition, s.due)
				}
			}
		})
	}
}

func TestAllocatable(t *testing.T) {
	list := func(cpu, memory, disk string) v1.ResourceList {
		return v1.ResourceList{"cpu": resource.MustParse(cpu), "memory": resource.MustParse(memory), "ephemeral-storage": resource.MustParse(disk)}
	}
	reserving := evict.DefaultPolicy()
	reserving.SystemReserved, reserving.KubeReserved = list("500m", "400Mi", "1G"), list("250m", "24Mi", "2G")
	soft := &evict.Policy{Thresholds: []evict.Threshold{{Signal: evict.MemoryAvailable, Value: amountOf("1Gi"), GracePeriod: time.Minute}}}
	for name, tc := range map[string]struct {
		policy *evict.Policy
		want   v1.ResourceList
	}{
		"default":             {evict.DefaultPolicy(), list("4", "924Mi", "90G")},
		"reserved":            {reserving, list("3250m", "500Mi", "87G")},
		"soft does not count": {soft, list("4", "1Gi", "100G")},
		"never negative":      {&evict.Policy{SystemReserved: list("5", "2Gi", "1T")}, list("0", "0", "0")},
	} {
		if err := CheckReservations(tc.policy, list("4", "1Gi", "100G")); (err != nil) != tc.want.Cpu().IsZero() {
			t.Errorf("%s: CheckReservations returns %v", name, err)
		}
		allocatable := Allocatable(tc.policy, list("4", "1Gi", "100G"))
		if len(allocatable) != len(tc.want) {
			t.Errorf("%s: allocatable is %v, want %v", name, allocatable, tc.want)
		}
		for resourceName, got := range allocatable {
			if want := tc.want[resourceName]; got.Cmp(want) != 0 {
				t.Errorf("%s: allocatable %s is %s, want %s", name, resourceName, &got, &want)
			}
		}
	}
}
