// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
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
