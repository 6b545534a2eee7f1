// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package otherpolicy

import (
	"cmp"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Remedy ends each message about a policy.
const Remedy = "express what the hosts' pods need as NetworkPolicies, and set the chart value cluster.ignoreOtherNetworkPolicies=true " +
	"(--ignore-other-network-policies)"

// Scopes names one policy of each namespace that has any. A cluster-wide policy has the key metav1.NamespaceAll.
type Scopes map[string]string

// MaySelect names a policy that may select a pod, or returns "".
func (s Scopes) MaySelect(pod *v1.Pod) string {
	if pod.Spec.HostNetwork {
		return ""
	}
	return cmp.Or(s[pod.Namespace], s[metav1.NamespaceAll])
}

// add keeps the first name in alphabetical order, so that a message does not change with the order of a list.
func (s Scopes) add(kind Kind, policy metav1.Object) {
	name := kind.String() + " " + policy.GetName()
	if known, exists := s[policy.GetNamespace()]; !exists || name < known {
		s[policy.GetNamespace()] = name
	}
}
