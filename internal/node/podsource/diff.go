// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podsource

import (
	"cmp"
	"reflect"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/lifecycle"
)

// snapshot holds all of the node's pods at one point in time.
type snapshot map[types.UID]*v1.Pod

// diff returns the events between two snapshots: removals first, to free resources for new pods, then additions, updates and
// status-only changes. Events of one type are ordered oldest pod first.
func diff(before, after snapshot) []lifecycle.PodEvent {
	var events []lifecycle.PodEvent
	for uid, pod := range before {
		if _, ok := after[uid]; !ok {
			events = append(events, lifecycle.PodEvent{Type: lifecycle.PodRemoved, Pod: pod})
		}
	}
	for uid, pod := range after {
		old, known := before[uid]
		switch {
		case !known:
			events = append(events, lifecycle.PodEvent{Type: lifecycle.PodAdded, Pod: pod})
		case old == pod:
		case desiredStateChanged(old, pod):
			events = append(events, lifecycle.PodEvent{Type: lifecycle.PodUpdated, Pod: pod})
		case !equality.Semantic.DeepEqual(&old.Status, &pod.Status):
			events = append(events, lifecycle.PodEvent{Type: lifecycle.PodReconciled, Pod: pod})
		}
	}
	slices.SortFunc(events, func(a, b lifecycle.PodEvent) int {
		return cmp.Or(
			cmp.Compare(rank(a.Type), rank(b.Type)),
			a.Pod.CreationTimestamp.Compare(b.Pod.CreationTimestamp.Time),
			cmp.Compare(a.Pod.UID, b.Pod.UID),
		)
	})
	return events
}

// desiredStateChanged reports whether the spec, labels, annotations or deletion fields differ. It ignores status, owners,
// finalizers and other metadata.
func desiredStateChanged(a, b *v1.Pod) bool {
	return !equality.Semantic.DeepEqual(a.DeletionTimestamp, b.DeletionTimestamp) ||
		!equality.Semantic.DeepEqual(a.DeletionGracePeriodSeconds, b.DeletionGracePeriodSeconds) ||
		!equality.Semantic.DeepEqual(a.Labels, b.Labels) ||
		!equality.Semantic.DeepEqual(a.Annotations, b.Annotations) ||
		!reflect.DeepEqual(&a.Spec, &b.Spec) && !equality.Semantic.DeepEqual(&a.Spec, &b.Spec) // the first is cheaper and usually suffices
}

// rank returns the sort order of an event type within one diff.
func rank(t lifecycle.PodEventType) int {
	return slices.Index([]lifecycle.PodEventType{
		lifecycle.PodRemoved, lifecycle.PodAdded, lifecycle.PodUpdated, lifecycle.PodReconciled,
	}, t)
}
