// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podref

import (
	v1 "k8s.io/api/core/v1"

	"github.com/tombolo-dev/tombolo/lifecycle/podrules"
)

// Pod returns a reference to the pod.
func Pod(pod *v1.Pod) *v1.ObjectReference {
	return &v1.ObjectReference{
		Kind: "Pod", APIVersion: "v1", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, ResourceVersion: pod.ResourceVersion,
	}
}

// Container returns a reference to the named container, or to the pod if its spec has no such container.
func Container(pod *v1.Pod, name string) *v1.ObjectReference {
	ref := Pod(pod)
	switch _, kind := podrules.Find(pod, name); kind {
	case podrules.RegularContainer:
		ref.FieldPath = "spec.containers{" + name + "}"
	case podrules.InitContainer, podrules.Sidecar:
		ref.FieldPath = "spec.initContainers{" + name + "}"
	case podrules.EphemeralContainer:
		ref.FieldPath = "spec.ephemeralContainers{" + name + "}"
	}
	return ref
}
