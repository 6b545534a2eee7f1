// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package exithook

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	testingclock "k8s.io/utils/clock/testing"

	"github.com/tombolo-dev/tombolo/internal/cri"
)

func TestResumedHookKeepsItsTimeAfterTheHostClockIsAdvanced(t *testing.T) {
	exit := &v1.ContainerStateTerminated{FinishedAt: metav1.NewTime(noon)}
	pod := &v1.Pod{
		Spec:   v1.PodSpec{TerminationGracePeriodSeconds: new(int64(60))},
		Status: v1.PodStatus{ContainerStatuses: []v1.ContainerStatus{{Name: "main", State: v1.ContainerState{Terminated: exit}}}},
	}
	now := noon.Add(20 * time.Second)
	j := job{
		Runner:    &Runner{opts: Options{Clock: testingclock.NewFakeClock(now), ClockOffset: func() time.Duration { return 0 }}},
		Container: &v1.Container{Name: "main"}, pod: pod, deadline: now.Add(time.Minute),
	}
	if got := j.remainingFor(&cri.ContainerStatus{StartedAt: noon.Add(-3 * time.Hour)}); got != 40*time.Second {
		t.Errorf("the hook has %s left, want 40s", got)
	}
}
