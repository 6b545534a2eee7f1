// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"iter"

	v1 "k8s.io/api/core/v1"
)

// ContainerKind is the role of a container in its pod.
type ContainerKind int

// Container kinds. NoContainer is the kind of a name that is not in the pod spec.
const (
	NoContainer ContainerKind = iota
	InitContainer
	Sidecar
	RegularContainer
	EphemeralContainer
)

// MetricLabel returns the value of the kubelet's container_type metric label.
func (k ContainerKind) MetricLabel() string {
	switch k {
	case InitContainer, Sidecar:
		return "init_container"
	case EphemeralContainer:
		return "ephemeral_container"
	default:
		return "container"
	}
}

// Containers iterates over the pod's init (including sidecar), regular and ephemeral containers, in that order and each in spec
// order. The pointers refer into the pod.
func Containers(pod *v1.Pod) iter.Seq2[ContainerKind, *v1.Container] {
	return func(yield func(ContainerKind, *v1.Container) bool) {
		for i := range pod.Spec.InitContainers {
			c, kind := &pod.Spec.InitContainers[i], InitContainer
			if IsSidecar(c) {
				kind = Sidecar
			}
			if !yield(kind, c) {
				return
			}
		}
		for i := range pod.Spec.Containers {
			if !yield(RegularContainer, &pod.Spec.Containers[i]) {
				return
			}
		}
		for i := range pod.Spec.EphemeralContainers {
			if !yield(EphemeralContainer, AsContainer(&pod.Spec.EphemeralContainers[i])) {
				return
			}
		}
	}
}

// Find returns the named container and its kind, or nil and NoContainer.
func Find(pod *v1.Pod, name string) (*v1.Container, ContainerKind) {
	for kind, c := range Containers(pod) {
		if c.Name == name {
			return c, kind
		}
	}
	return nil, NoContainer
}

// AsContainer converts an ephemeral container to a *v1.Container without copying it.
func AsContainer(ec *v1.EphemeralContainer) *v1.Container {
	return (*v1.Container)(&ec.EphemeralContainerCommon)
}
