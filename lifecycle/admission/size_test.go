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
	tokens.Spec.Volumes = []v1.Volume{{VolumeSource: v1.VolumeSource{Projected: &v1.ProjectedVolumeSource{
		Sources: slices.Repeat([]v1.VolumeProjection{{ServiceAccountToken: &v1.ServiceAccountTokenProjection{}}}, 20_000),
	}}}}
	for field, pod := range map[string]*v1.Pod{
		"its containers": podWithContainers("a", 1000, v1.Container{}),
		"its volumes":    tokens,
		"preStop hooks": podWithContainers("a", 1, v1.Container{ // JSON has six bytes for each of these characters
			Lifecycle: &v1.Lifecycle{PreStop: &v1.LifecycleHandler{Exec: &v1.ExecAction{Command: []string{strings.Repeat("<", 200_000)}}}},
		}),
		"its probes": podWithContainers("a", 1, v1.Container{
			Env:           []v1.EnvVar{{Name: "A", Value: megabyte}},
			LivenessProbe: &v1.Probe{ProbeHandler: v1.ProbeHandler{Exec: &v1.ExecAction{Command: slices.Repeat([]string{"$(A)"}, 1000)}}},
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
	for name, tc := range map[string]struct {
		containers, valueBytes int
		active                 bool
		want                   int
	}{
		"running":  {containers: 400, active: true, want: 5},
		"finished": {containers: 1, valueBytes: 1.4e6, want: 11},
	} {
		facts := Facts{MaxPods: 200}
		c := v1.Container{Env: []v1.EnvVar{{Name: "A", Value: strings.Repeat("x", tc.valueBytes)}}}
		var admitted []*v1.Pod
		for i := range 110 {
			pod := podWithContainers(fmt.Sprint(i), tc.containers, c)
			if r := DefaultHandlers().Admit(pod, facts); r != nil {
				pod.Status = v1.PodStatus{Reason: r.Reason, Message: "Pod was rejected: " + r.Message}
				Trim(pod)
				if again := DefaultHandlers().Admit(pod, Facts{MaxPods: 200}); again == nil || *again != *r || pod.Size() > 1000 {
					t.Fatalf("%s: the trimmed pod has %d bytes and gets %+v, want %+v", name, pod.Size(), again, r)
				}
			} else {
				admitted = append(admitted, pod)
			}
			if tc.active {
				facts.ActivePods = admitted
			}
			facts.AllPods = append(facts.AllPods, pod)
		}
		if len(admitted) != tc.want {
			t.Errorf("%s: %d pods were admitted, want %d", name, len(admitted), tc.want)
		}
		if r := DefaultHandlers().Admit(podWithContainers("small", 10, v1.Container{}), facts); r != nil {
			t.Errorf("%s: a small pod gets %+v", name, r)
		}
	}
}

func TestTrimKeepsAPodThatHasRun(t *testing.T) {
	pod := podWithContainers("a", 2, v1.Container{})
	pod.Status = v1.PodStatus{Reason: ReasonTooLarge, ContainerStatuses: []v1.ContainerStatus{{}}}
	if Trim(pod); len(pod.Spec.Containers) != 2 {
		t.Error("the pod has lost a container")
	}
}
