// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

// minute returns a time by the cluster's clock. The pods of this file start at minute 0, and the present is minute 30.
func minute(n int) time.Time { return time.Date(2030, 1, 2, 12, n, 0, 0, time.UTC) }

// runOf returns the status of a pod with one instance, which is running if finish is zero.
func runOf(start, finish time.Time) v1.PodStatus {
	c := v1.ContainerStatus{Name: "main", ContainerID: "containerd://1"}
	switch {
	case start.IsZero():
		c.State.Waiting = &v1.ContainerStateWaiting{}
	case finish.IsZero():
		c.State.Running = &v1.ContainerStateRunning{StartedAt: metav1.NewTime(start)}
	default:
		c.State.Terminated = &v1.ContainerStateTerminated{
			ContainerID: c.ContainerID, ExitCode: 1, StartedAt: metav1.NewTime(start), FinishedAt: metav1.NewTime(finish),
		}
	}
	return v1.PodStatus{Phase: v1.PodRunning, StartTime: &metav1.Time{Time: minute(0)}, ContainerStatuses: list(c)}
}

func expectRun(t *testing.T, status *v1.PodStatus, start, finish time.Time) {
	t.Helper()
	got := status.ContainerStatuses[0].State.Terminated
	if !got.StartedAt.Time.Equal(start) || !got.FinishedAt.Time.Equal(finish) {
		t.Errorf("the container ran from %s to %s, want from %s to %s", got.StartedAt.UTC(), got.FinishedAt.UTC(), start.UTC(), finish)
	}
}

func TestContainerTimesAreByTheClusterClock(t *testing.T) {
	const h = time.Hour
	var unknown time.Time
	start, finish, now := minute(10), minute(20), minute(30)
	for name, tt := range map[string]struct {
		reported v1.PodStatus
		// These are the errors of the host's clock at the start, at the exit, and as last measured.
		atStart, atFinish, measured time.Duration
		wantStart, wantFinish       time.Time
	}{
		"within the threshold":      {runOf(unknown, unknown), 9 * time.Second, 9 * time.Second, 9 * time.Second, start.Add(9 * time.Second), finish.Add(9 * time.Second)},
		"ahead":                     {runOf(unknown, unknown), 2 * h, 2 * h, 2*h + 300*time.Millisecond, start, finish},
		"behind":                    {runOf(unknown, unknown), -2 * h, -2 * h, -2*h + 300*time.Millisecond, start, finish},
		"a new measurement":         {runOf(start, finish), 2 * h, 2 * h, 2*h + 2*time.Second, start, finish},
		"corrected after a report":  {runOf(start, finish), 5 * time.Minute, 5 * time.Minute, 0, start, finish},
		"set back during the run":   {runOf(start, unknown), 3 * h, 0, 0, start, finish},
		"advanced during the run":   {runOf(start, unknown), -3 * h, 0, 0, start, finish},
		"set back after the exit":   {runOf(start, unknown), 3 * h, 3 * h, 0, start, finish},
		"advanced after the exit":   {runOf(start, unknown), -3 * h, -3 * h, 0, start, finish},
		"an unmeasured step ahead":  {runOf(start, unknown), 0, 3 * h, 0, start, now},
		"an unmeasured step back":   {runOf(start, unknown), 0, -3 * h, 0, start, now},
		"a step before any report":  {runOf(unknown, unknown), 3 * h, 3 * h, 0, now, now},
		"a future that 0.9 reports": {runOf(start.Add(2*h), unknown), 2 * h, 2 * h, 2 * h, start.Add(2 * h), finish},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &v1.Pod{Spec: v1.PodSpec{RestartPolicy: v1.RestartPolicyNever, Containers: []v1.Container{{Name: "main"}}}, Status: tt.reported}
			runtime := &cri.PodStatus{Containers: []cri.ContainerStatus{
				{ID: "1", Name: "main", State: cri.ContainerExited, ExitCode: 1, StartedAt: start.Add(tt.atStart), FinishedAt: finish.Add(tt.atFinish)},
			}}
			got := generate(Input{Pod: pod, Runtime: runtime, Now: now, ClockOffset: &tt.measured})
			expectRun(t, &got, tt.wantStart, tt.wantFinish)
		})
	}
}

func TestFailedStartKeepsTheEpochOnAWrongClock(t *testing.T) {
	pod := &v1.Pod{Spec: v1.PodSpec{RestartPolicy: v1.RestartPolicyNever, Containers: []v1.Container{{Name: "main"}}}}
	runtime := &cri.PodStatus{Containers: []cri.ContainerStatus{
		{ID: "1", Name: "main", State: cri.ContainerExited, ExitCode: 128, FinishedAt: minute(20).Add(time.Hour)},
	}}
	got := generate(Input{Pod: pod, Runtime: runtime, Now: minute(30), ClockOffset: new(time.Hour)})
	expectRun(t, &got, time.Unix(0, 0), minute(20))
}

func TestRecordedTimesAreByTheClusterClock(t *testing.T) {
	const offset = 2 * time.Hour
	for name, recorded := range map[string]v1.PodStatus{
		"the offline engine converted them": runOf(minute(10).Add(time.Second), minute(20)),
		"the offline engine did not":        runOf(minute(10).Add(offset), minute(20).Add(offset)),
	} {
		t.Run(name, func(t *testing.T) {
			reported := runOf(minute(10), time.Time{})
			recorded.Conditions = []v1.PodCondition{{Type: v1.PodReady, LastTransitionTime: metav1.NewTime(minute(20).Add(offset))}}
			AlignRecorded(&recorded, &reported, minute(30), offset)
			expectRun(t, &recorded, minute(10), minute(20))
			if at := recorded.Conditions[0].LastTransitionTime; at.After(minute(30)) {
				t.Errorf("the condition changed at %s, which is in the future", at)
			}
		})
	}
}
