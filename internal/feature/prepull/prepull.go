// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package prepull

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/internal/util/conditions"
)

const (
	// Annotation lets a deleted pod wait for the images of its replacement, if its value is "true".
	Annotation = "tombolo.dev/pull-before-stop"
	// ConditionType is the pod condition that records the wait and its end.
	ConditionType v1.PodConditionType = "tombolo.dev/WaitingForImages"
)

// The reasons of the pod's events.
const (
	ReasonWaiting    = "WaitingForImages"
	ReasonEnded      = "WaitForImagesEnded"
	ReasonCannotWait = "CannotWaitForImages"
	ReasonReadFailed = "FailedToReadController"
)

// Requested reports whether a pod has the annotation.
func Requested(pod *v1.Pod) bool { return pod.Annotations[Annotation] == "true" }

// Condition returns the pod's condition of ConditionType, or the zero value.
func Condition(pod *v1.Pod) v1.PodCondition {
	return conditions.OfPod(pod, ConditionType)
}

// Waiting reports whether a pod's status records that it waits.
func Waiting(pod *v1.Pod) bool {
	finished := pod.Status.Phase == v1.PodSucceeded || pod.Status.Phase == v1.PodFailed
	return Condition(pod).Status == v1.ConditionTrue && !finished
}
