// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package podrules

import (
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// ExtendedResources returns a new list with the resources whose names have a domain other than kubernetes.io.
func ExtendedResources(list v1.ResourceList) v1.ResourceList {
	out := v1.ResourceList{}
	for name, quantity := range list {
		if text := string(name); strings.Contains(text, "/") && !strings.Contains(text, v1.ResourceDefaultNamespacePrefix) {
			out[name] = quantity
		}
	}
	return out
}

// ServedByDRA reports whether the scheduler has allocated a ResourceClaim for a container's request of an extended resource.
func ServedByDRA(pod *v1.Pod, container string, name v1.ResourceName) bool {
	claim := pod.Status.ExtendedResourceClaimStatus
	return claim != nil && slices.ContainsFunc(claim.RequestMappings, func(m v1.ContainerExtendedResourceRequest) bool {
		return m.ContainerName == container && m.ResourceName == string(name)
	})
}
