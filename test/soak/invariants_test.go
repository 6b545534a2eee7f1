// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/test/soak/journal"
)

func second(n int) time.Time { return time.Unix(int64(1000+n), 0) }

func checksOf(violations []violation) (checks []check) {
	for _, v := range violations {
		checks = append(checks, v.check)
	}
	return checks
}

func TestCheckJournal(t *testing.T) {
	during := []period{{second(0), second(9)}}
	for name, c := range map[string]struct {
		// events has CONTAINER:KIND for each second, from second 1 on.
		events    string
		record    podRecord
		spec      v1.PodSpec
		disrupted disruptions
		want      []check
	}{
		"a deleted pod runs its hook":        {events: "a:start a:preStop a:term", record: podRecord{deletionRequested: second(2)}},
		"a crashed container restarts":       {events: "a:start a:exit b:start"},
		"a power loss replaces a container":  {events: "a:start b:start", disrupted: disruptions{powerLosses: during}},
		"a full disk evicts a pod":           {events: "a:start a:term", disrupted: disruptions{fullDisks: during}},
		"a pod is deleted without grace":     {events: "a:start", record: podRecord{ended: second(2)}, want: []check{checkStop}},
		"a container is killed":              {events: "a:start b:start", want: []check{checkStop}},
		"a container stops before deletion":  {events: "a:start a:preStop a:term", record: podRecord{deletionRequested: second(4)}, want: []check{checkStop}},
		"a hook is missing":                  {events: "a:start a:term", record: podRecord{deletionRequested: second(1)}, want: []check{checkPreStop}},
		"a hook runs twice":                  {events: "a:start a:preStop a:preStop", want: []check{checkPreStop}},
		"a pod starts after it is gone":      {events: "a:start", record: podRecord{ended: second(0)}, want: []check{checkDeletion}},
		"a second container runs":            {events: "a:start a:overlap", want: []check{checkOverlap}},
		"an echo is corrupt":                 {events: "a:start a:corrupt", want: []check{checkStreams}},
		"a pod ignores restart policy Never": {events: "a:start a:exit b:start", spec: v1.PodSpec{RestartPolicy: v1.RestartPolicyNever}, want: []check{checkStatus}},
		"a full disk stops a critical pod": {
			events: "a:start a:preStop a:term", spec: v1.PodSpec{PriorityClassName: criticalClass},
			disrupted: disruptions{fullDisks: during}, want: []check{checkStop},
		},
	} {
		var events []journal.Event
		for i, field := range strings.Fields(c.events) {
			container, kind, _ := strings.Cut(field, ":")
			events = append(events, journal.Event{Time: second(i + 1), UID: "uid", Container: container, Kind: journal.Kind(kind)})
		}
		c.record.pod = &v1.Pod{Spec: c.spec}
		got := checkJournal(events, map[string]podRecord{"uid": c.record}, map[string]disruptions{"": c.disrupted})
		if !slices.Equal(checksOf(got), c.want) {
			t.Errorf("%s: the violations are %v, want %v", name, got, c.want)
		}
	}
}

func TestCheckReleases(t *testing.T) {
	// The pod is deleted at second 100, and its hook runs at second 110.
	events := []journal.Event{
		{Time: second(1), UID: "uid", Kind: journal.Start},
		{Time: second(110), UID: "uid", Kind: journal.PreStop},
		{Time: second(112), UID: "uid", Kind: journal.Term},
	}
	during, before := period{second(101), second(102)}, period{second(1), second(2)}
	for name, c := range map[string]struct {
		image              string
		lastMissing        int
		fullDisk           period
		waited, violations int
	}{
		"the pod waits":                   {image: "v1", lastMissing: 109, waited: 1},
		"the image precedes the deletion": {image: "v1", lastMissing: 99},
		"the hook precedes the image":     {image: "v1", lastMissing: 111, violations: 1},
		"the pod has no replacement":      {image: "v2", lastMissing: 111},
		"a full disk ends the wait":       {image: "v1", lastMissing: 111, fullDisk: during},
		"an earlier full disk":            {image: "v1", lastMissing: 111, fullDisk: before, violations: 1},
	} {
		pod := &v1.Pod{Spec: v1.PodSpec{NodeName: "edge-0", Containers: []v1.Container{{Image: c.image}}}}
		pod.Labels = map[string]string{labelApp: appShop}
		pods := map[string]podRecord{"uid": {pod: pod, deletionRequested: second(100)}}
		record := shopRecord{
			images:      []string{"v1", "v2"},
			lastMissing: map[imageOnNode]time.Time{{"v2", "edge-0"}: second(c.lastMissing), {"v2", "edge-1"}: second(200)},
		}
		waited, found := checkReleases(events, pods, record, map[string]disruptions{"edge-0": {fullDisks: []period{c.fullDisk}}})
		if waited != c.waited || len(found) != c.violations {
			t.Errorf("%s: %d pods waited and the violations are %v, want %d and %d", name, waited, found, c.waited, c.violations)
		}
	}
}

func TestCheckTransition(t *testing.T) {
	pod := func(phase v1.PodPhase, restarts, exitCode int32) *v1.Pod {
		state := v1.ContainerState{Terminated: &v1.ContainerStateTerminated{ContainerID: "a", ExitCode: exitCode}}
		return &v1.Pod{Status: v1.PodStatus{Phase: phase, ContainerStatuses: []v1.ContainerStatus{{RestartCount: restarts, State: state}}}}
	}
	for name, c := range map[string]struct {
		before, after *v1.Pod
		want          int
	}{
		"a pod fails":              {pod(v1.PodRunning, 1, 3), pod(v1.PodFailed, 1, 3), 0},
		"a terminal pod runs":      {pod(v1.PodFailed, 1, 3), pod(v1.PodRunning, 1, 3), 1},
		"a restart count falls":    {pod(v1.PodRunning, 1, 3), pod(v1.PodRunning, 0, 3), 1},
		"an exit code is replaced": {pod(v1.PodRunning, 1, 3), pod(v1.PodRunning, 1, 137), 1},
	} {
		if got := checkTransition(c.before, c.after); len(got) != c.want {
			t.Errorf("%s: the violations are %v, want %d", name, got, c.want)
		}
	}
}

func TestLeftoversAreTheObjectsOfPodsAndThoseBeyondTheBaseline(t *testing.T) {
	baseline := inventory{"route a": true, "cgroup pod-uid": true}
	now, pods := inventory{"route a": true, "route b": true, "cgroup pod-uid": true}, map[string]podRecord{"uid": {}}
	if got, want := now.leftovers(baseline, pods), []string{"cgroup pod-uid", "route b"}; !slices.Equal(got, want) {
		t.Errorf("the leftovers are %v, want %v", got, want)
	}
	if got, want := now.leftovers(nil, pods), []string{"cgroup pod-uid"}; !slices.Equal(got, want) {
		t.Errorf("without a baseline, the leftovers are %v, want %v", got, want)
	}
}

func TestRouteToAFormerAddressOfTheReleaseIsALeftover(t *testing.T) {
	baseline := inventory{"route 10.0.0.1 dev lo": true}
	baseline.dropObjectsFor(map[string]bool{"10.0.0.1": true})
	now := inventory{"route 10.0.0.1 dev lo": true, "route 10.0.0.2 dev lo": true, "nftables 10.0.0.2": true, "nftables 10.0.0.20": true}
	now.dropObjectsFor(map[string]bool{"10.0.0.2": true})
	if got, want := now.leftovers(baseline, nil), []string{"nftables 10.0.0.20", "route 10.0.0.1 dev lo"}; !slices.Equal(got, want) {
		t.Errorf("the leftovers are %v, want %v", got, want)
	}
}
