// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package nodestatus

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestPodCapacityEndsWithTheAddresses(t *testing.T) {
	for addresses, want := range map[int]int64{0: 400, 253: 253, 400: 400, 1021: 400} {
		pods := v1.ResourceList{v1.ResourcePods: resource.MustParse("400")}
		status := &v1.NodeStatus{Capacity: pods, Allocatable: pods.DeepCopy()}
		capped := capPods(status, addresses)
		if status.Capacity.Pods().Value() != want || status.Allocatable.Pods().Value() != want || capped != (want < 400) {
			t.Errorf("with %d addresses: capped %t to %v and %v, want %d", addresses, capped, status.Capacity, status.Allocatable, want)
		}
	}
}
