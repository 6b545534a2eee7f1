// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
)

// Limited reports whether the pod has a pod-level limit for the resource, or all its init and regular containers have a limit.
func Limited(pod *v1.Pod, name v1.ResourceName) bool {
	if resource.IsPodLevelLimitsSet(pod) {
		if own := pod.Spec.Resources.Limits[name]; !own.IsZero() {
			return true
		}
	}
	for _, containers := range [][]v1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			if own := containers[i].Resources.Limits[name]; own.IsZero() {
				return false
			}
		}
	}
	return true
}
