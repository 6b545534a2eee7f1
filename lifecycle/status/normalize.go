// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"reflect"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// normalize converts a status to the form that the API server accepts and returns: times in whole seconds, messages as valid
// UTF-8 of bounded length, and container statuses sorted.
func normalize(pod *v1.Pod, status *v1.PodStatus) {
	containers := len(pod.Spec.InitContainers) + len(pod.Spec.Containers) + len(pod.Spec.EphemeralContainers)
	messageLimit := maxMessagesPod / max(containers, 1)

	if status.StartTime != nil {
		truncate(status.StartTime)
	}
	for i := range status.Conditions {
		truncate(&status.Conditions[i].LastProbeTime)
		truncate(&status.Conditions[i].LastTransitionTime)
	}
	for _, st := range allStatuses(status) {
		for _, text := range []*string{&st.ContainerID, &st.Image, &st.ImageID} {
			*text = validMessage(*text, maxIdentifier)
		}
		normalizeState(&st.State, messageLimit)
		normalizeState(&st.LastTerminationState, messageLimit)
	}
	sortByName(status.ContainerStatuses)
	sortByName(status.EphemeralContainerStatuses)
	position := func(st v1.ContainerStatus) int {
		return slices.IndexFunc(pod.Spec.InitContainers, func(c v1.Container) bool { return c.Name == st.Name })
	}
	slices.SortStableFunc(status.InitContainerStatuses, func(a, b v1.ContainerStatus) int {
		return cmp.Compare(position(a), position(b))
	})
}

func normalizeState(state *v1.ContainerState, messageLimit int) {
	if state.Running != nil {
		truncate(&state.Running.StartedAt)
	}
	if t := state.Terminated; t != nil {
		truncate(&t.StartedAt)
		truncate(&t.FinishedAt)
		t.Message = validMessage(t.Message, messageLimit)
		t.Reason, t.ContainerID = validMessage(t.Reason, maxIdentifier), validMessage(t.ContainerID, maxIdentifier)
	}
	if w := state.Waiting; w != nil {
		w.Reason, w.Message = validMessage(w.Reason, maxIdentifier), validMessage(w.Message, maxMessagesPod)
	}
}

func truncate(t *metav1.Time) {
	*t = t.Rfc3339Copy()
}

// equal reports whether two normalized statuses agree in the node's fields and conditions, ignoring condition timestamps.
func equal(a, b *v1.PodStatus) bool {
	for _, c := range a.Conditions {
		if other := condition(b.Conditions, c.Type); isNodeWritten(c.Type) && !sameCondition(&c, other) {
			return false
		}
	}
	for _, c := range b.Conditions {
		if isNodeWritten(c.Type) && condition(a.Conditions, c.Type) == nil {
			return false
		}
	}
	left, right := owned(a), owned(b)
	return reflect.DeepEqual(&left, &right) || equality.Semantic.DeepEqual(&left, &right) // the first is cheaper and usually suffices
}

func sameCondition(a, b *v1.PodCondition) bool {
	return a != nil && b != nil && a.Status == b.Status && a.Reason == b.Reason && a.Message == b.Message
}

// owned returns a shallow copy of the status fields that the node writes, except conditions.
func owned(s *v1.PodStatus) (out v1.PodStatus) {
	setOwned(&out, *s)
	return out
}

// setOwned overwrites the status fields that the node writes, except conditions.
func setOwned(s *v1.PodStatus, ours v1.PodStatus) {
	s.ObservedGeneration = ours.ObservedGeneration
	s.Phase, s.Reason, s.Message = ours.Phase, ours.Reason, ours.Message
	s.HostIP, s.HostIPs = ours.HostIP, ours.HostIPs
	s.PodIP, s.PodIPs = ours.PodIP, ours.PodIPs
	s.StartTime, s.QOSClass = ours.StartTime, ours.QOSClass
	s.AllocatedResources, s.Resources = ours.AllocatedResources, ours.Resources
	s.InitContainerStatuses = ours.InitContainerStatuses
	s.ContainerStatuses = ours.ContainerStatuses
	s.EphemeralContainerStatuses = ours.EphemeralContainerStatuses
}
