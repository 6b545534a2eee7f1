// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
)

func readyStatus(ready v1.ConditionStatus) v1.PodStatus {
	return v1.PodStatus{Phase: v1.PodRunning, Conditions: []v1.PodCondition{
		{Type: v1.PodReady, Status: ready, LastTransitionTime: then}, {Type: v1.ContainersReady, Status: ready, LastTransitionTime: then},
	}}
}

func TestUnreachablePodsAreNotReadyInTheAPI(t *testing.T) {
	// The Manager has no status for "earlier", as after a restart of the node during the outage.
	known, earlier, failing := podNamed("known"), podNamed("earlier"), podNamed("failing")
	earlier.Status = readyStatus(v1.ConditionTrue)
	run(t, newFakeAPI(known, earlier, failing), func(t *testing.T, b *bench) {
		expect := func(name string, status v1.ConditionStatus, reason string, since time.Time) {
			t.Helper()
			conditions := b.api.read(name).Status.Conditions
			if got := condition(conditions, v1.PodReady); got.Status != status || got.Reason != reason || !got.LastTransitionTime.Time.Equal(since) {
				t.Errorf("pod %s has %+v, want %s with the reason %q since %s", name, got, status, reason, since)
			}
			if got := condition(conditions, v1.ContainersReady).Status; (got == v1.ConditionTrue) == (name == "failing") {
				t.Errorf("ContainersReady of pod %s is %s", name, got)
			}
		}
		b.Set(known, readyStatus(v1.ConditionTrue))
		b.Set(failing, readyStatus(v1.ConditionFalse))
		pass(time.Minute)
		failingSince, lost := condition(b.api.read("failing").Status.Conditions, v1.PodReady).LastTransitionTime.Time, time.Now()
		for range 2 {
			b.SetUnreachable([]*v1.Pod{known, earlier, failing})
			pass(0)
			b.Set(known, readyStatus(v1.ConditionTrue))
			pass(time.Minute)
			expect("known", v1.ConditionFalse, ReasonHostLinkDown, lost)
			expect("earlier", v1.ConditionFalse, ReasonHostLinkDown, lost)
		}
		if cached, _ := b.Get(known.UID); !dependsOnHost(&cached) {
			t.Errorf("the cached status is %+v", cached)
		}
		b.SetReachable()
		pass(0)
		expect("known", v1.ConditionTrue, "", time.Now())
		expect("earlier", v1.ConditionTrue, "", time.Now())
		expect("failing", v1.ConditionFalse, "", failingSince)
	})
}
