// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package resize

import v1 "k8s.io/api/core/v1"

// WholePod calls ActuatedPodResources.
//
// Deprecated: Use ActuatedPodResources.
func (m *Manager) WholePod(pod *v1.Pod) (r v1.ResourceRequirements, ok bool) {
	return m.ActuatedPodResources(pod)
}
