// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package kubeletserver

import (
	"context"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	testingclock "k8s.io/utils/clock/testing"
)

func TestStatsHaveNoTimeInTheFutureBeforeAStepOfTheClockIsMeasured(t *testing.T) {
	now := noon.Add(-3 * time.Hour)
	b, _ := newUsageBed(t, func(_ *bed, o *Options) { o.Clock = testingclock.NewFakeClock(now) })
	summary := b.summary(t, "")
	pod := summary.Pods[0]
	c := pod.Containers[0]
	for what, at := range map[string]metav1.Time{
		"node sample": summary.Node.CPU.Time, "pod start": pod.StartTime, "pod sample": pod.CPU.Time, "network sample": pod.Network.Time,
		"container start": c.StartTime, "container sample": c.CPU.Time, "layer sample": c.Rootfs.Time,
	} {
		if at.After(now) {
			t.Errorf("the %s is at %s, want at most %s", what, at, now)
		}
	}
}

func TestStatsTakeStartTimesFromTheStatusAfterAStepOfTheClock(t *testing.T) {
	for _, step := range []time.Duration{-3 * time.Hour, 3 * time.Hour} {
		t.Run(step.String(), func(t *testing.T) {
			podStart, containerStart := metav1.NewTime(noon.Add(step-time.Hour)), metav1.NewTime(noon.Add(step-time.Minute))
			b, _ := newUsageBed(t, func(b *bed, o *Options) {
				o.Clock = testingclock.NewFakeClock(noon.Add(step))
				b.view.statuses = map[types.UID]v1.PodStatus{"uid-used": {StartTime: &podStart, ContainerStatuses: []v1.ContainerStatus{
					{Name: "app", ContainerID: "containerd://1", State: v1.ContainerState{Running: &v1.ContainerStateRunning{StartedAt: containerStart}}},
				}}}
			})
			pod := b.summary(t, "").Pods[0]
			if got := pod.Containers[0].StartTime; !got.Equal(&containerStart) || !pod.StartTime.Equal(&podStart) {
				t.Errorf("after a step of %s, the pod started at %s and its container at %s, want %s and %s", step, pod.StartTime, got, podStart, containerStart)
			}
		})
	}
}

func TestScrapeReadsEachContainerOnce(t *testing.T) {
	b, _ := newUsageBed(t, func(b *bed, o *Options) {
		delete(b.view.observed, "uid-web")
		containers, _ := o.Stats(t.Context())
		sandboxes, _ := o.SandboxStats(t.Context())
		sandboxes[0].Linux.Containers = containers
		o.SandboxStats = func(context.Context) ([]*runtimeapi.PodSandboxStats, error) { return sandboxes, nil }
		o.Stats = func(context.Context) ([]*runtimeapi.ContainerStats, error) {
			t.Error("the scrape has listed the containers' stats, which the sandboxes' stats include")
			return containers, nil
		}
	})
	if pods := b.summary(t, "").Pods; len(pods) != 1 || len(pods[0].Containers) != 2 {
		t.Errorf("the summary has the pods %+v, want one with two containers", pods)
	}
}
