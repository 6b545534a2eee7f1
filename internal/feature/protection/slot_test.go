// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func TestOnlyAPodThatCanFinishProtectsItsSlotBeyondADay(t *testing.T) {
	started := metav1.NewTime(time.Unix(1_900_000_000, 0))
	for spec, canFinish := range map[string]bool{
		`{restartPolicy: Always, containers: [{}]}`:                                           false,
		`{restartPolicy: OnFailure, containers: [{}]}`:                                        true,
		`{restartPolicy: Never, containers: [{}], initContainers: [{restartPolicy: Always}]}`: true,
		`{restartPolicy: Never, containers: [{}, {restartPolicy: Always}]}`:                   false,
		`{restartPolicy: Always, containers: [{restartPolicy: Never}]}`:                       true,
		`{restartPolicy: Always, containers: [{}], activeDeadlineSeconds: 200000}`:            true,
	} {
		for key, value := range map[string]string{SafeToEvict: "false", DoNotDisrupt: "72h", DoNotEvict: "true"} {
			pod := &v1.Pod{Status: v1.PodStatus{StartTime: &started}}
			if err := yaml.UnmarshalStrict([]byte(spec), &pod.Spec); err != nil {
				t.Fatal(err)
			}
			if ProtectsSlot(pod, started.Time) {
				t.Errorf("%s protects its slot without an annotation", spec)
			}
			pod.Annotations = map[string]string{key: value}
			for age, want := range map[time.Duration]bool{23 * time.Hour: true, 25 * time.Hour: canFinish} {
				if got := ProtectsSlot(pod, started.Add(age)); got != want {
					t.Errorf("after %s, the protection by %s with %s is %t, want %t", age, spec, key, got, want)
				}
			}
		}
	}
}
