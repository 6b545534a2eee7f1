// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// stripController converts a ReplicaSet, StatefulSet or ReplicationController to the type controller, and returns other objects unchanged.
func stripController(object any) any {
	convert := func(m *metav1.ObjectMeta, desired *int32, available int32) *Controller {
		return &Controller{
			ObjectMeta: metav1.ObjectMeta{
				Namespace:         m.Namespace,
				Name:              m.Name,
				UID:               m.UID,
				ResourceVersion:   m.ResourceVersion,
				CreationTimestamp: m.CreationTimestamp,
				OwnerReferences:   m.OwnerReferences,
			},
			desired:   int(ptr.Deref(desired, 1)),
			available: int(available),
		}
	}
	switch o := object.(type) {
	case *appsv1.ReplicaSet:
		return convert(&o.ObjectMeta, o.Spec.Replicas, o.Status.AvailableReplicas)
	case *appsv1.StatefulSet:
		set := convert(&o.ObjectMeta, o.Spec.Replicas, o.Status.AvailableReplicas)
		set.OwnerReferences = nil // the StatefulSets of one operator are not revisions of each other
		set.updating = isUpdating(o)
		return set
	case *v1.ReplicationController:
		return convert(&o.ObjectMeta, o.Spec.Replicas, o.Status.AvailableReplicas)
	}
	return object
}

// isUpdating reports whether a StatefulSet is in a rollout. It also checks the replica counts, because currentRevision and updateRevision
// stay different after a rollout with a partition or with OnDelete.
func isUpdating(set *appsv1.StatefulSet) bool {
	if set.Status.CurrentRevision == set.Status.UpdateRevision {
		return false
	}
	desired := ptr.Deref(set.Spec.Replicas, 1)
	var partition int32
	if rolling := set.Spec.UpdateStrategy.RollingUpdate; rolling != nil {
		partition = ptr.Deref(rolling.Partition, 0)
	}
	return set.Status.UpdatedReplicas < desired-partition || set.Status.AvailableReplicas < desired
}
