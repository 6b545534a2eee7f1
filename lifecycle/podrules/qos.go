// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	v1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
)

// QOSClass returns the immutable QoS class that the API server set in the pod's status, or computes it if that is unset.
func QOSClass(pod *v1.Pod) v1.PodQOSClass {
	if pod.Status.QOSClass != "" {
		return pod.Status.QOSClass
	}
	if resource.IsPodLevelResourcesSet(pod) {
		return requirementsClass(pod.Spec.Resources)
	}
	var class v1.PodQOSClass
	for _, containers := range [][]v1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			class = joinClasses(class, requirementsClass(&containers[i].Resources))
		}
	}
	return joinClasses(class, "")
}

// requirementsClass returns the QoS class of one set of requirements. Only CPU and memory count.
func requirementsClass(r *v1.ResourceRequirements) v1.PodQOSClass {
	var class v1.PodQOSClass
	for _, name := range []v1.ResourceName{v1.ResourceCPU, v1.ResourceMemory} {
		request, limit := r.Requests[name], r.Limits[name]
		switch {
		case !request.Equal(limit):
			return v1.PodQOSBurstable
		case request.IsZero():
			class = joinClasses(class, v1.PodQOSBestEffort)
		default:
			class = joinClasses(class, v1.PodQOSGuaranteed)
		}
	}
	return class
}

// joinClasses combines two QoS classes; different classes give Burstable. "" is neutral, and two empty classes give BestEffort.
func joinClasses(a, b v1.PodQOSClass) v1.PodQOSClass {
	switch {
	case a == "" && b == "":
		return v1.PodQOSBestEffort
	case a == "" || a == b:
		return b
	case b == "":
		return a
	default:
		return v1.PodQOSBurstable
	}
}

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
