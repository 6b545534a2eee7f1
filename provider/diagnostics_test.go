// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"maps"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/prepull"
)

func TestStatusReportsAWaitThatTheEnginesStatusLacks(t *testing.T) {
	for status, want := range map[v1.ConditionStatus]map[string]string{v1.ConditionTrue: {"shop/till": "the image"}, v1.ConditionFalse: nil} {
		pod := newPod("till", "running")
		pod.Status.Conditions = []v1.PodCondition{{Type: prepull.ConditionType, Status: status, Message: "the image"}}
		if got := countPods(engineView{pod}).WaitingForImages; !maps.Equal(got, want) {
			t.Errorf("with the condition %s, the waiting pods are %v, want %v", status, got, want)
		}
	}
}

// apiView has pods whose status the engine has not changed.
type apiView struct {
	engineView
	pods []*v1.Pod
}

func (v apiView) Pods() []*v1.Pod { return v.pods }

func (apiView) Status(types.UID) (v1.PodStatus, bool) { return v1.PodStatus{}, false }

func TestStatusCountsReadyPodsAndExplainsFailedPulls(t *testing.T) {
	running := func(name string, ready v1.ConditionStatus, waiting *v1.ContainerStateWaiting) *v1.Pod {
		pod := newPod(name, types.UID(name))
		pod.Status.Phase = v1.PodRunning
		pod.Status.Conditions = []v1.PodCondition{{Type: v1.PodReady, Status: ready}}
		pod.Status.ContainerStatuses = []v1.ContainerStatus{{Name: "app", State: v1.ContainerState{Waiting: waiting}}}
		return pod
	}
	got := countPods(apiView{pods: []*v1.Pod{
		running("till", v1.ConditionTrue, nil),
		running("crash", v1.ConditionFalse, &v1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}),
		running("typo", v1.ConditionFalse, &v1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}),
	}})
	if got.Ready != 1 || got.Total != 3 || len(got.PullFailures) != 1 || !strings.HasSuffix(got.PullFailures["shop/typo"], "not found") {
		t.Errorf("%d pods are ready in %+v", got.Ready, got)
	}
}
