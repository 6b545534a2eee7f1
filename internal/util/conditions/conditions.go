// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package conditions finds a condition in the status of a pod or a Node.
package conditions

import v1 "k8s.io/api/core/v1"

// OfPod returns the pod's condition of a type, or the zero value if the pod has none.
func OfPod(pod *v1.Pod, kind v1.PodConditionType) v1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return v1.PodCondition{}
}

// OfNode returns the Node's condition of a type, or the zero value if the Node has none.
func OfNode(node *v1.Node, kind v1.NodeConditionType) v1.NodeCondition {
	for _, c := range node.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return v1.NodeCondition{}
}

// PodIs reports whether the pod's condition of a type is True.
func PodIs(pod *v1.Pod, kind v1.PodConditionType) bool {
	return OfPod(pod, kind).Status == v1.ConditionTrue
}

// NodeIs reports whether the Node's condition of a type is True.
func NodeIs(node *v1.Node, kind v1.NodeConditionType) bool {
	return OfNode(node, kind).Status == v1.ConditionTrue
}
