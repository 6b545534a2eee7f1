// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package services

import (
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Trim returns a Service without the large fields that this package does not read, because a cluster may have thousands.
func Trim(s *v1.Service) *v1.Service {
	trimmed := &v1.Service{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Namespace, Name: s.Name, ResourceVersion: s.ResourceVersion, CreationTimestamp: s.CreationTimestamp,
		},
		Spec:   s.Spec,
		Status: v1.ServiceStatus{LoadBalancer: s.Status.LoadBalancer},
	}
	trimmed.Spec.Selector = nil
	if s.Namespace == metav1.NamespaceSystem { // for DiscoverDNS
		trimmed.Labels = s.Labels
	}
	return trimmed
}
