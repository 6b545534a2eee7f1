// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package cri

import (
	"testing"

	v1 "k8s.io/api/core/v1"
)

func TestOOMKillTakesTheWholeContainerByDefault(t *testing.T) {
	for single, want := range map[bool]string{false: "1", true: "0"} {
		in := ContainerInput{Pod: &v1.Pod{}, Container: &v1.Container{}, CgroupVersion: 2, SingleProcessOOMKill: single}
		if got := containerResources(in).GetUnified()["memory.oom.group"]; got != want {
			t.Errorf("with singleProcessOOMKill=%t, memory.oom.group is %q, want %s", single, got, want)
		}
	}
}
