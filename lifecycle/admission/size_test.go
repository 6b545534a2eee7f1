// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/test/heap"
)

func podWithContainers(uid string, n int, c v1.Container) *v1.Pod {
	pod := &v1.Pod{Spec: v1.PodSpec{Containers: slices.Repeat([]v1.Container{c}, n)}}
	pod.UID = types.UID(uid)
	return pod
}

func TestPodThatIsTooLargeIsRejected(t *testing.T) {
	megabyte := strings.Repeat("x", 1e6)
	tokens := podWithContainers("a", 1, v1.Container{})
	tokens.Spec.Volumes = []v1.Volume{{Projected: &v1.ProjectedVolumeSource{
		Sources: slices.Repeat([]v1.VolumeProjection{{ServiceAccountToken: &v1.ServiceAccountTokenProjection{}}}, 20_000),
	}}}
	for field, pod := range map[string]*v1.Pod{
		"its containers": podWithContainers("a", 1000, v1.Container{}),
		"its volumes":    tokens,
		"lists and maps": podWithContainers("a", 1, v1.Container{Args: make([]string, 700_000)}),
		"preStop hooks": podWithContainers("a", 1, v1.Container{ // JSON has six bytes for each of these characters
			Lifecycle: &v1.Lifecycle{PreStop: &v1.LifecycleHandler{Exec: &v1.ExecAction{Command: []string{strings.Repeat("<", 200_000)}}}},
		}),
		"its probes": podWithContainers("a", 1, v1.Container{
			Env:           []v1.EnvVar{{Name: "A", Value: megabyte}},
			LivenessProbe: &v1.Probe{Exec: &v1.ExecAction{Command: slices.Repeat([]string{"$(A)"}, 1000)}},
		}),
	} {
		var r *Rejection
		if used := heap.AllocatedMiB(func() { r = DefaultHandlers().Admit(pod, Facts{MaxPods: 110}) }); used > 16 {
			t.Errorf("%s: allocated %d MiB", field, used)
		}
		if r == nil || r.Reason != "PodTooLarge" || !strings.Contains(r.Message, field) || !strings.Contains(r.Message, "the limit is 16 MiB") {
			t.Errorf("%s: got %+v", field, r)
		}
	}
}

func TestLargePodsShareALimitThatSparesSmallOnes(t *testing.T) {
	facts := Facts{MaxPods: 200}
	var waiting []*v1.Pod
	for i := range 110 {
		pod := podWithContainers(fmt.Sprint(i), 400, v1.Container{})
		pod.Namespace = fmt.Sprint(i % 2)
		r := DefaultHandlers().Admit(pod, facts)
		if r == nil {
			facts.ActivePods = append(facts.ActivePods, pod)
			continue
		}
		pod.Status = v1.PodStatus{Reason: r.Reason, Message: "Pod was rejected: " + r.Message}
		Trim(pod)
		if !r.Waits || pod.Size() > 1000 {
			t.Fatalf("the trimmed pod has %d bytes after %+v", pod.Size(), r)
		}
		waiting = append(waiting, pod)
	}
	for ended := range 3 {
		if got := len(WithRoom(waiting, facts.ActivePods[ended:])); got != ended {
			t.Errorf("%d pods have room after %d have ended", got, ended)
		}
	}
	if len(facts.ActivePods) != 5 {
		t.Errorf("%d pods were admitted, want 5", len(facts.ActivePods))
	}
	if r := DefaultHandlers().Admit(podWithContainers("small", 10, v1.Container{}), facts); r != nil {
		t.Errorf("a small pod gets %+v", r)
	}
}

func TestTrimKeepsAPodThatHasRun(t *testing.T) {
	pod := podWithContainers("a", 2, v1.Container{})
	pod.Status = v1.PodStatus{Reason: ReasonTooLarge, ContainerStatuses: []v1.ContainerStatus{{}}}
	if Trim(pod); len(pod.Spec.Containers) != 2 {
		t.Error("the pod has lost a container")
	}
}
