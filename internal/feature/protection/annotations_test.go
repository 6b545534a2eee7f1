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

func TestOnlyUnfinishedWorkloadsProtectTheirPath(t *testing.T) {
	const annotated = `annotations: {karpenter.sh/do-not-disrupt: "true"}`
	for manifest, want := range map[string]bool{
		`{}`: false,
		`{metadata: {` + annotated + `}, status: {phase: Pending}}`:                                                    true,
		`{metadata: {` + annotated + `}, status: {phase: Succeeded}}`:                                                  false,
		`{metadata: {` + annotated + `}, status: {phase: Failed}}`:                                                     false,
		`{metadata: {` + annotated + `, deletionTimestamp: "2026-01-01T00:00:00Z"}}`:                                   true,
		`{metadata: {` + annotated + `, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, controller: true}]}}`: false,
		`{metadata: {annotations: {` + DoNotDisrupt + `: "false"}}}`:                                                   false,
		`{metadata: {annotations: {` + SafeToEvict + `: "false"}}}`:                                                    true,
		`{metadata: {annotations: {` + SafeToEvict + `: "true"}}}`:                                                     false,
	} {
		pod := &v1.Pod{}
		if err := yaml.UnmarshalStrict([]byte(manifest), pod); err != nil {
			t.Fatal(err)
		}
		if got := FirstPod([]*v1.Pod{pod}, time.Now()) != nil; got != want {
			t.Errorf("the protection of %s is %t, want %t", manifest, got, want)
		}
	}
}

func TestDurationCountsFromThePodsStart(t *testing.T) {
	now := time.Now()
	ago := func(d time.Duration) *metav1.Time { return new(metav1.NewTime(now.Add(-d))) }
	for _, c := range []struct {
		value   string
		started *metav1.Time
		want    bool
	}{
		{"2h", nil, true},
		{"2h", ago(time.Hour), true},
		{"2h", ago(2 * time.Hour), false},
		{"0s", nil, false},
		{"-1h", nil, false},
		{"soon", nil, false},
	} {
		pod := &v1.Pod{
			CreationTimestamp: *ago(3 * time.Hour), Annotations: map[string]string{DoNotDisrupt: c.value},
			Status: v1.PodStatus{StartTime: c.started},
		}
		if got := Annotation(pod, now) != ""; got != c.want {
			t.Errorf("the protection by %q of a pod that started at %v is %t, want %t", c.value, c.started, got, c.want)
		}
	}
}
